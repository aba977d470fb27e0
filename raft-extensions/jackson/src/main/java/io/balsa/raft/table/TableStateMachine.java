package io.balsa.raft.table;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.TypedStateMachine;
import io.balsa.raft.internal.support.ManagedState;
import io.balsa.raft.model.Unstable;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A state machine whose state is in {@linkplain Table tables} and {@linkplain Cell cells}. Balsa
 * writes and restores their snapshots and computes their digest, so a subclass only declares them
 * and implements {@link #execute}:
 *
 * <pre>{@code
 * class Store extends TableStateMachine<Store.Put, String> {
 *   record Put(String key, String value) {}
 *
 *   static final RequestCodec<Put, String> CODEC = JsonCodec.of(Put.class, String.class);
 *
 *   final Table<String, String> entries = table("entries", String.class, String.class);
 *
 *   Store() {
 *     super(CODEC);
 *   }
 *
 *   @Override
 *   public String execute(CommandContext context, Put put) {
 *     return entries.put(put.key(), put.value());
 *   }
 * }
 * }</pre>
 *
 * <p><b>A command is atomic.</b> Its writes, its timers and its calls of {@link
 * CommandContext#changed} take effect together when it returns. So it may throw a {@link
 * CommandRejectedException} at any point. If the command of a timer is rejected, the nodes
 * {@linkplain CommandContext#reportProblem report} that, because the timer is gone.
 *
 * <p><b>All state is in the tables.</b> Each field must be a final table or cell, or else be static
 * or transient, as for a logger. The tables begin empty, and only commands can fill them. They are
 * in memory.
 *
 * <p>A release may add tables, and fields of rows. Nodes with the previous release get equal
 * digests, and can restore the snapshots, as long as those tables and fields stay empty. So fill
 * them only from a new {@linkplain CommandContext#version() version} on.
 *
 * @param <C> the type of commands
 * @param <R> the type of results, as in {@link TypedStateMachine}
 */
@SuppressWarnings("exports") // only the runtime uses ManagedState
public abstract class TableStateMachine<C, R extends @Nullable Object>
    implements TypedStateMachine<C, R>, ManagedState {
  private final RequestCodec<C, R> codec;
  private final Tables tables = new Tables();

  /**
   * Creates a state machine without tables.
   *
   * @param codec the codec of the commands and results
   * @throws IllegalStateException if the subclass has a field that could hold other state
   */
  protected TableStateMachine(RequestCodec<C, R> codec) {
    this.codec = Objects.requireNonNull(codec, "codec");
    for (Class<?> type = getClass(); type != TableStateMachine.class; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        checkHoldsNoState(field);
      }
    }
  }

  private static void checkHoldsNoState(Field field) {
    int modifiers = field.getModifiers();
    boolean isTable = field.getType() == Table.class || field.getType() == Cell.class;
    if (!(isTable && Modifier.isFinal(modifiers))
        && (modifiers & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
        && !field.isSynthetic()) {
      throw new IllegalStateException(
          "no snapshot would contain the field %s.%s: make it a final Table or Cell, or mark it transient if it is no state"
              .formatted(field.getDeclaringClass().getName(), field.getName()));
    }
  }

  /**
   * Declares a table whose rows are stored as JSON. Call this method in the initializer of a field.
   *
   * @param name the name in snapshots, which must never change. It is also the table's topic
   * @param keys the type of the keys; {@link Table} lists the supported types
   * @param rows the type of the rows
   * @param <K> the type of the keys
   * @param <V> the type of the rows
   * @return the table
   * @throws IllegalArgumentException if the name is in use, or a type is not supported
   * @throws IllegalStateException if the state machine is already in use
   */
  protected final <K, V> Table<K, V> table(String name, Class<K> keys, Class<V> rows) {
    return tables.declare(name, KeyFormat.of(keys), RowFormat.json(rows));
  }

  /**
   * Declares a table whose rows have their own format, such as {@code table("users", String.class,
   * User::toByteArray, User::parseFrom)}. The nodes compare the bytes, so each node and each
   * release must encode a row alike. Both functions must be thread-safe. Balsa checks only that the
   * bytes can be decoded, not that they give an equal row.
   *
   * @param name the name in snapshots, which must never change. It is also the table's topic
   * @param keys the type of the keys; {@link Table} lists the supported types
   * @param encoder converts a row to bytes. An exception rejects the command
   * @param decoder converts bytes to a row. An exception rejects the command that writes the row,
   *     and fails a restore
   * @param <K> the type of the keys
   * @param <V> the type of the rows
   * @return the table
   * @throws IllegalArgumentException if the name is in use, or the keys are not supported
   * @throws IllegalStateException if the state machine is already in use
   */
  protected final <K, V> Table<K, V> table(
      String name,
      Class<K> keys,
      RequestCodec.Encoder<V> encoder,
      RequestCodec.Decoder<V> decoder) {
    return tables.declare(name, KeyFormat.of(keys), RowFormat.of(encoder, decoder));
  }

  /**
   * Declares a single value, such as the latest id. Call this method in the initializer of a field.
   *
   * @param name the name in snapshots, which must never change. It is also the cell's topic
   * @param type the type of the value, like that of a {@linkplain Table row}
   * @param <V> the type of the value
   * @return the cell
   * @throws IllegalArgumentException if the name is in use, or the type is not supported
   * @throws IllegalStateException if the state machine is already in use
   */
  protected final <V> Cell<V> cell(String name, Class<V> type) {
    return new Cell<>(table(name, Cell.Key.class, type));
  }

  /**
   * Reports sessions that were closed by their clients or have expired. Like a command, the call
   * can change the tables, and is atomic. By default, it does nothing.
   *
   * @param context the context. Timers may fire at the same index, after this call
   * @param sessions the ids, as in {@link CommandContext#session()}
   * @throws CommandRejectedException drops the changes of this call; the nodes report that
   * @throws RuntimeException stops this node
   */
  protected void onSessionsEnded(CommandContext context, List<Long> sessions) {}

  /** Calls {@link #onSessionsEnded}, which a subclass overrides in place of this method. */
  @Override
  public final void sessionsEnded(CommandContext context, List<Long> sessions) {
    try (Transaction transaction = tables().begin(context)) {
      onSessionsEnded(transaction, sessions);
      transaction.commit();
    } catch (CommandRejectedException e) {
      context.reportProblem("onSessionsEnded was rejected, and had no effect: " + e.getMessage());
      throw e;
    }
  }

  @Override
  public final RequestCodec<C, R> codec() {
    return codec;
  }

  /** Decodes a command, and {@linkplain #execute executes} it atomically. */
  @Override
  public final byte @Nullable [] apply(CommandContext context, byte[] command) {
    try (Transaction transaction = tables().begin(context)) {
      byte[] response = codec.execute(command, decoded -> execute(transaction, decoded));
      transaction.commit();
      return response;
    }
  }

  /** Returns the sum of the hashes of all rows, in constant time. */
  @Override
  public final long digest() {
    return tables().digest();
  }

  /** Captures all tables, in constant time. */
  @Override
  public final SnapshotWriter snapshot() {
    return tables().snapshot();
  }

  /**
   * Replaces all tables, and decodes each key and row to check it.
   *
   * @throws IOException if the stream fails, or if this release could not read a stored key or row,
   *     or would drop a table or a field with values. The message names the table and the field
   */
  @Override
  public final void restore(InputStream snapshot) throws IOException {
    tables().restore(snapshot);
  }

  /**
   * Lets the runtime say when the tables may be read.
   *
   * @hidden
   */
  @Unstable
  @Override
  public final void confine(BooleanSupplier isInCall) {
    tables().confine(isInCall);
  }

  private Tables tables() {
    if (tables == null) { // a proxy is created without a constructor
      throw new IllegalStateException(
          getClass().getName()
              + " is a proxy, which has no tables: remove what makes Spring create it, such as"
              + " @Transactional, @Validated, a scope or an aspect, from the state machine");
    }
    tables.endDeclarations();
    return tables;
  }
}
