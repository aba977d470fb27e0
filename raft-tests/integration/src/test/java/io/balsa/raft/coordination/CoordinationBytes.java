package io.balsa.raft.coordination;

import static io.balsa.raft.coordination.CoordinationCommand.CODEC;

import java.util.List;

/** Encodes commands and queries for tests of other packages, which cannot see their classes. */
public final class CoordinationBytes {
  public static final long ANY = MapTable.ANY;
  public static final long ABSENT = MapTable.ABSENT;
  public static final Lifetime UNLIMITED = Lifetime.UNLIMITED;

  /** A change of a map entry. A null value removes the entry. */
  public record Change(String key, String value, long expected, Lifetime lifetime) {}

  private CoordinationBytes() {}

  public static byte[] acquire(
      String lock, int permits, boolean waits, String process, long wallTime) {
    return CODEC.encode(new CoordinationCommand.Acquire(lock, permits, waits, process, wallTime));
  }

  public static byte[] release(
      String lock, long claim, long keepMillis, long keepUntil, boolean processEnds) {
    return CODEC.encode(
        new CoordinationCommand.Release(lock, claim, keepMillis, keepUntil, processEnds));
  }

  public static byte[] withdraw(String lock, long claim) {
    return CODEC.encode(new CoordinationCommand.Withdraw(lock, claim));
  }

  public static byte[] revoke(String lock, long token) {
    return CODEC.encode(new CoordinationCommand.Revoke(lock, token));
  }

  public static byte[] write(String map, Change... changes) {
    return CODEC.encode(update(map, changes));
  }

  public static byte[] ifHeld(String lock, long claim, String map, Change... changes) {
    return CODEC.encode(
        new CoordinationCommand.IfHeld(
            List.of(new CoordinationCommand.Held(lock, claim)), update(map, changes)));
  }

  private static CoordinationCommand.Write update(String map, Change... changes) {
    return new CoordinationCommand.Write(
        map,
        List.of(changes).stream()
            .map(c -> new CoordinationCommand.Change(c.key, c.value, c.expected, c.lifetime))
            .toList());
  }

  /** Returns the number of types of commands. Their codes begin at 1. */
  public static int types() {
    return CoordinationCommand.class.getPermittedSubclasses().length;
  }

  public static byte[] add(String counter, long delta) {
    return CODEC.encode(new CoordinationCommand.Add(counter, delta));
  }

  public static byte[] listLocks(long wallTime) {
    return new CoordinationQuery.ListLocks("", wallTime).encode();
  }

  public static byte[] lastRevocation() {
    return new CoordinationQuery.LastRevocation().encode();
  }

  public static byte[] getEntry(String map, String key) {
    return new CoordinationQuery.GetEntry(map, key).encode();
  }

  public static byte[] getCounter(String counter) {
    return new CoordinationQuery.GetCounter(counter).encode();
  }
}
