package io.balsa.raft.examples.guide;

import io.balsa.raft.RequestCodec;
import io.balsa.raft.UnknownCommandException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * A command of {@link Locks}. The result of {@link Acquire} is the fencing token, or {@link
 * Locks#NOT_HELD} if another owner has the lock.
 */
sealed interface LockCommand {
  RequestCodec<LockCommand, Long> CODEC =
      new RequestCodec<>(
          LockCommand::encode,
          LockCommand::decode,
          LockCommand::encodeToken,
          LockCommand::decodeToken);

  /** The number of bytes before the names. */
  int HEADER = 11;

  /** Returns the name of the lock. */
  String lock();

  /** Returns the name of the client, within its session if it has one. */
  String owner();

  /** Takes the lock if it is free. The owner of the lock starts its time to live again. */
  record Acquire(String lock, String owner, Duration timeToLive) implements LockCommand {
    public Acquire {
      check(lock);
      check(owner);
      check(timeToLive);
    }
  }

  /**
   * Releases the lock if the owner still has it with this token, so that a delayed command does not
   * release a later lock.
   */
  record Release(String lock, String owner, long token) implements LockCommand {
    public Release {
      check(lock);
      check(owner);
    }
  }

  /** Ends the time to live. The state machine schedules this command itself. */
  record Expire(String lock) implements LockCommand {
    @Override
    public String owner() {
      return "";
    }
  }

  /** Invalid values must not reach the state machine: an exception there would stop all nodes. */
  private static void check(String name) {
    if (name.isEmpty() || name.length() > 1000) {
      throw new IllegalArgumentException(
          "the names of locks and owners must have 1 to 1000 characters: " + name.length());
    }
  }

  private static void check(Duration timeToLive) {
    if (timeToLive.toDays() > 365 || timeToLive.toMillis() < 1) {
      throw new IllegalArgumentException(
          "the time to live must be 1 ms to 365 days: " + timeToLive);
    }
  }

  private static byte[] encode(LockCommand command) {
    if (command instanceof Acquire acquire) {
      return encode(1, acquire.timeToLive.toMillis(), command);
    }
    return command instanceof Release release
        ? encode(2, release.token, command)
        : encode(3, 0, command);
  }

  /**
   * Encodes a command as its type (u8), the time to live in milliseconds or the token (u64), the
   * length of the lock's name (u16), and both names.
   */
  private static byte[] encode(int type, long number, LockCommand command) {
    byte[] lock = command.lock().getBytes(StandardCharsets.UTF_8);
    byte[] owner = command.owner().getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(HEADER + lock.length + owner.length)
        .put((byte) type)
        .putLong(number)
        .putShort((short) lock.length)
        .put(lock)
        .put(owner)
        .array();
  }

  static byte[] encodeToken(long token) {
    return ByteBuffer.allocate(Long.BYTES).putLong(token).array();
  }

  static long decodeToken(byte[] bytes) {
    return ByteBuffer.wrap(bytes).getLong();
  }

  private static LockCommand decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    byte type = in.get();
    long number = in.getLong();
    int length = in.getShort();
    String lock = new String(bytes, HEADER, length, StandardCharsets.UTF_8);
    int end = HEADER + length;
    String owner = new String(bytes, end, bytes.length - end, StandardCharsets.UTF_8);
    return switch (type) {
      case 1 -> new Acquire(lock, owner, Duration.ofMillis(number));
      case 2 -> new Release(lock, owner, number);
      case 3 -> new Expire(lock);
      default -> throw new UnknownCommandException("type " + type);
    };
  }
}
