package io.balsa.raft;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Declares the type of the result of a command or a query, for {@link RequestCodec#call}:
 *
 * <pre>{@code
 * record Open(String owner) implements Command, Returns<Account> {}
 *
 * Account account = CODEC.call(new Open("Ann"), node::propose).join();
 * }</pre>
 *
 * <p>If the state machine returns another type, the command keeps its effect, and the caller gets a
 * {@link ResponseLostException}. That includes an {@code Integer} for a {@code Long}. A null result
 * always reaches the caller.
 *
 * <p>With {@code JsonCodec}, a result may also be a collection, a map or an optional. Wrap an array
 * or a generic type of your own in a record.
 *
 * @param <R> the type of the result, or {@link Void} if there is none
 */
@NullMarked
public interface Returns<R extends @Nullable Object> {}
