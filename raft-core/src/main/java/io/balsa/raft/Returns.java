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
 * {@link ResponseLostException}. A null result always reaches the caller.
 *
 * @param <R> the type of the result, or {@link Void} if there is none
 */
@NullMarked
public interface Returns<R extends @Nullable Object> {}
