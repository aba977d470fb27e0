package io.balsa.raft.examples.guide;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.TypedStateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Locks that expire. An owner has a lock until it releases the lock, until the time to live is
 * over, or until its session ends. The module {@code raft-coordination} has locks for services,
 * which also wait for their turn.
 *
 * <p>The fencing token of an owner is the index at which it got the lock, so it is higher than the
 * tokens of all earlier owners. A paused process may still believe that it has the lock. Resources
 * that compare tokens refuse its requests.
 */
final class Locks implements TypedStateMachine<LockCommand, Long> {
  static final long NOT_HELD = 0;

  // docs/guides/client.md begins
  /** The query of a {@code RaftClient} for the fencing token of a lock. */
  static final RequestCodec<String, Long> TOKEN =
      new RequestCodec<>(
          name -> name.getBytes(UTF_8),
          bytes -> new String(bytes, UTF_8),
          LockCommand::encodeToken,
          LockCommand::decodeToken);

  @Override
  public byte[] query(byte[] query) {
    return TOKEN.execute(query, this::token);
  }

  // docs/guides/client.md ends

  /**
   * The identity of a client.
   *
   * @param session the session with which the locks of the owner end, or 0
   * @param name distinguishes the owners without a session, and those of one session
   */
  record Owner(long session, String name) {}

  /** A lock that is held. */
  record Lock(Owner owner, long token, Instant expiry) {}

  /** Thread-safe for {@link #size}. */
  private final Map<String, Lock> locks = new ConcurrentSkipListMap<>();

  @Override
  public RequestCodec<LockCommand, Long> codec() {
    return LockCommand.CODEC;
  }

  @Override
  public Long execute(CommandContext context, LockCommand command) {
    String name = command.lock();
    Owner owner = new Owner(context.session(), command.owner());
    Lock lock = locks.get(name);
    boolean isOwner = lock != null && lock.owner.equals(owner);
    if (command instanceof LockCommand.Acquire acquire && (lock == null || isOwner)) {
      long token = isOwner ? lock.token : context.index();
      Instant expiry = context.time().plus(acquire.timeToLive());
      locks.put(name, new Lock(owner, token, expiry));
      context.timers().schedule(name, expiry, codec().encode(new LockCommand.Expire(name)));
      return token;
    } else if (command instanceof LockCommand.Release release) {
      if (isOwner && lock.token == release.token()) {
        locks.remove(name);
      }
    } else if (command instanceof LockCommand.Expire && lock != null) {
      if (!lock.expiry.isAfter(context.time())) { // else the lock has changed since
        locks.remove(name);
      }
    }
    return NOT_HELD;
  }

  @Override
  public void sessionsEnded(CommandContext context, List<Long> sessions) {
    locks.values().removeIf(lock -> sessions.contains(lock.owner.session));
  }

  /** Returns the fencing token of a lock, or {@link #NOT_HELD}. */
  private long token(String name) {
    Lock lock = locks.get(name);
    return lock == null ? NOT_HELD : lock.token;
  }

  /** Returns the number of locks that are held; thread-safe. */
  int size() {
    return locks.size();
  }

  /** Returns the locks that are held, by name. */
  Map<String, Lock> locks() {
    return new TreeMap<>(locks);
  }

  /** Visits all locks, which is quick enough for some ten thousand. */
  @Override
  public long digest() {
    long sum = 0;
    for (Map.Entry<String, Lock> entry : locks.entrySet()) {
      Lock lock = entry.getValue();
      sum += Objects.hash(entry.getKey(), lock.owner.name, lock.token, lock.expiry.toEpochMilli());
    }
    return sum;
  }

  @Override
  public SnapshotWriter snapshot() {
    Map<String, Lock> captured = locks();
    return image -> {
      DataOutputStream out = new DataOutputStream(image);
      out.writeInt(captured.size());
      for (Map.Entry<String, Lock> entry : captured.entrySet()) {
        Lock lock = entry.getValue();
        out.writeUTF(entry.getKey());
        out.writeLong(lock.owner.session);
        out.writeUTF(lock.owner.name);
        out.writeLong(lock.token);
        out.writeLong(lock.expiry.toEpochMilli());
      }
    };
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    DataInputStream in = new DataInputStream(snapshot);
    Map<String, Lock> restored = new TreeMap<>();
    for (int count = in.readInt(); count > 0; count--) {
      String name = in.readUTF();
      Owner owner = new Owner(in.readLong(), in.readUTF());
      restored.put(name, new Lock(owner, in.readLong(), Instant.ofEpochMilli(in.readLong())));
    }
    locks.clear();
    locks.putAll(restored);
  }
}
