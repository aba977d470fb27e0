package io.balsa.raft.tests.released;

import static io.balsa.raft.coordination.CoordinationBytes.ABSENT;
import static io.balsa.raft.coordination.CoordinationBytes.ANY;
import static io.balsa.raft.coordination.CoordinationBytes.UNLIMITED;
import static io.balsa.raft.coordination.CoordinationBytes.acquire;
import static io.balsa.raft.coordination.CoordinationBytes.add;
import static io.balsa.raft.coordination.CoordinationBytes.ifHeld;
import static io.balsa.raft.coordination.CoordinationBytes.release;
import static io.balsa.raft.coordination.CoordinationBytes.revoke;
import static io.balsa.raft.coordination.CoordinationBytes.withdraw;
import static io.balsa.raft.coordination.CoordinationBytes.write;

import io.balsa.raft.coordination.CoordinationBytes;
import io.balsa.raft.coordination.CoordinationBytes.Change;
import io.balsa.raft.coordination.Lifetime;
import io.balsa.raft.internal.protocol.ClientRequest.CloseSession;
import io.balsa.raft.internal.protocol.ClientRequest.EndSessions;
import io.balsa.raft.internal.protocol.ClientRequest.KeepAlive;
import io.balsa.raft.internal.protocol.ClientRequest.OpenSession;
import io.balsa.raft.internal.protocol.ClientRequest.Propose;
import io.balsa.raft.internal.protocol.SessionKey;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * A log with every type of entry, session request and coordination command.
 *
 * <p>The log runs the same round twice: in the first log format, and then in the latest one, with
 * what that adds and with a snapshot in the middle. The first half of a round leaves work pending:
 * stored responses, an incomplete command, claims and timers. The second half completes that work,
 * so its results show what the snapshot has lost. Sessions and timers that outlast the log have a
 * day of log time left, so none ends while a node opens the log.
 */
final class SampleLog {
  private static final long DAY = Duration.ofDays(1).toMillis();
  private static final long WALL_TIME = 1_700_000_000_000L;
  private static final int PART_BYTES = 10;
  private static final String MAP = "settings";
  private static final String COUNTER = "visits";
  private static final List<String> KEYS = List.of("plain", "größe", "brief", "day", "ephemeral");

  private static final String LONG_TIMER_NAME = "z".repeat(1_001);

  private final LogBuilder log;
  private final String group;
  private int round;

  /** A session, which proposes without acknowledging, so that its responses stay stored. */
  private final class Client {
    final String owner;
    final SessionKey key;
    long sequence;

    Client(String owner, long timeoutMillis, SessionKey replaces) throws IOException {
      this.owner = owner;
      long secret = -log.time();
      key =
          new SessionKey(
              log.session(new OpenSession(timeoutMillis, secret, owner, replaces)), secret);
    }

    long propose(byte[] command) throws IOException {
      return log.session(new Propose(key, ++sequence, 1, command));
    }

    long claim(String lock, int permits, boolean waits) throws IOException {
      return propose(acquire(lock + round, permits, waits, owner, WALL_TIME + sequence));
    }

    void sendPart(byte[] command, int offset) throws IOException {
      log.session(Propose.next(key, sequence + 1, 1, command, offset, PART_BYTES));
    }
  }

  private SampleLog(LogBuilder log, String group) {
    this.log = log;
    this.group = group;
  }

  /** Writes the log of a group. In the end, n1 is the only member, and has the given address. */
  static void writeTo(LogBuilder log, String group, String address) throws IOException {
    SampleLog sample = new SampleLog(log, group);
    String n1 = "voter n1=" + address;
    log.elect("n1");
    log.configuration(n1, "founding n2=n2:1", "founding n3=n3:1");
    log.configuration(n1, "invited n2=n2:1", "invited n3=n3:1");
    log.configuration(n1 + " 5", "learner n2=n2:1", "rejoining n3=n3:1 " + new UUID(7, 8));
    log.version(1, true);
    sample.runRound(false);
    log.elect("n2");
    log.configuration(n1, "learner n2=n2:1", "next-" + n1, "next-voter n2=n2:1");
    log.configuration(n1, "voter n2=n2:1", "outgoing n1=" + address);
    log.activateFormat();
    log.version(SampleGroups.VERSION, true);
    sample.runRound(!group.equals(SampleGroups.WHOLE_LOG));
    log.elect("n3");
    log.configuration(n1, "voter n2=n2:1");
    log.configuration(n1);
    // Two more entries commit that configuration, so that n1 connects to no removed member.
    log.version(SampleGroups.VERSION, false);
    log.checkpoint();
  }

  /** Returns the queries that together read all that the log writes, by name. */
  static Map<String, byte[]> queries() {
    Map<String, byte[]> queries = new LinkedHashMap<>();
    queries.put("locks", CoordinationBytes.listLocks(WALL_TIME + DAY));
    queries.put("revocation", CoordinationBytes.lastRevocation());
    queries.put("counter", CoordinationBytes.getCounter(COUNTER));
    for (String map : List.of(MAP + 1, MAP + 2)) {
      KEYS.forEach(key -> queries.put(map + "/" + key, CoordinationBytes.getEntry(map, key)));
    }
    return queries;
  }

  private void runRound(boolean takesSnapshot) throws IOException {
    round++;
    long start = log.time();
    Client a = new Client("a", DAY, SessionKey.NONE);
    Client b = new Client("b", DAY, SessionKey.NONE);
    Client closed = new Client("closed", DAY, SessionKey.NONE);
    Client ended = new Client("ended", DAY, SessionKey.NONE);
    Client replaced = new Client("replaced", DAY, SessionKey.NONE);
    Client uploader = new Client("uploader", DAY, SessionKey.NONE);
    Client expired = new Client("expired", 40_000, SessionKey.NONE);

    // The first half.
    a.propose(add(COUNTER, 5));
    a.propose(add(COUNTER, -7));
    a.propose(revoke("lock/none", 1));
    log.session(new KeepAlive(a.key, 2));
    byte[] large = add(COUNTER, 1L << 40);
    uploader.sendPart(large, 0);

    long held = a.claim("lock/queue", 1, true);
    b.claim("lock/queue", 1, false);
    long withdrawn = ended.claim("lock/queue", 1, true);
    closed.claim("lock/queue", 1, true);
    b.claim("lock/queue", 1, true);
    a.claim("lock/queue", 1, true);
    for (Client client : List.of(ended, replaced, expired, a)) {
      client.claim("semaphore/pool", 2, true);
    }
    a.propose(release("lock/kept" + round, a.claim("lock/kept", 1, false), 20_000, 0, false));
    long keptUntil = log.time() + 20_000;
    b.claim("lock/kept", 1, true);
    long daily = a.claim("lock/daily", 1, false);
    a.propose(release("lock/daily" + round, daily, DAY, WALL_TIME + 100, false));
    long revoked = a.claim("lock/revoked", 1, false);
    b.claim("lock/revoked", 1, true);
    b.claim("election/won", 1, true);
    long elected = closed.claim("election/next", 1, true);
    b.claim("election/next", 1, true);
    a.claim("election/next", 1, true);

    String map = MAP + round;
    long version =
        a.propose(
            write(
                map,
                new Change("plain", "1", ABSENT, UNLIMITED),
                new Change("größe", "\0 € 😀", ANY, UNLIMITED),
                new Change("day", "", ANY, Lifetime.of(Duration.ofDays(1)))));
    a.propose(write(map, new Change("brief", "2", ANY, Lifetime.of(Duration.ofSeconds(30)))));
    long briefUntil = log.time() + 30_000;
    expired.propose(write(map, new Change("ephemeral", "3", ABSENT, Lifetime.ofProcess())));
    log.session(new KeepAlive(expired.key, 1));
    long sessionUntil = log.time() + 40_000;

    putValues();
    application(new Catalog.Remove("absent"));
    application(new Catalog.Put("timed", new Catalog.Nothing()));
    application(new Catalog.RemoveAt("timed", Duration.ofMillis(start + 10_000)));
    application(new Catalog.RemoveAt("Price", Duration.ofMillis(start + 10_000)));
    Propose rejected =
        new Propose(
            replaced.key,
            replaced.sequence + 1,
            1,
            Catalog.CODEC.encode(new Catalog.Remove("absent")));
    if (SampleGroups.usesApplication(group)) {
      replaced.propose(rejected.command()); // with a code in the latest format
    }
    if (hasLatestFormat()) {
      application(new Catalog.Put(LONG_TIMER_NAME, new Catalog.Nothing()));
      application(new Catalog.RemoveAt(LONG_TIMER_NAME, Duration.ofMillis(start + 10_000)));
      log.skipped(new Propose(b.key, ++b.sequence, 1, add(COUNTER, 1000)), add(COUNTER, 99), true);
    }
    log.checkpoint();
    log.command(revoke("lock/revoked" + round, revoked + 1));
    if (takesSnapshot) {
      log.snapshot();
    }

    // The second half.
    long undone = b.sequence;
    if (SampleGroups.usesApplication(group)) {
      log.session(rejected);
    }
    log.checkpoint();
    for (long sequence = 1; sequence <= 3; sequence++) { // acknowledged, executed, rejected
      log.session(new Propose(a.key, sequence, 1, add(COUNTER, 1000)));
    }
    log.session(new Propose(a.key, a.sequence + 2, 1, add(COUNTER, 1000)));
    log.session(new KeepAlive(new SessionKey(a.key.id(), 1), 1));
    log.session(new Propose(b.key, b.sequence + 1, 1, new byte[1], 0, 90)); // finds no room
    for (int offset = PART_BYTES; offset < large.length; offset += PART_BYTES) {
      uploader.sendPart(large, offset);
    }

    a.propose(withdraw("lock/queue" + round, held));
    ended.propose(withdraw("lock/queue" + round, withdrawn));
    a.propose(release("lock/queue" + round, held, 0, 0, false));
    b.propose(acquire("lock/daily" + round, 1, false, "early", WALL_TIME + 99));
    b.propose(acquire("lock/daily" + round, 1, false, "due", WALL_TIME + 100));
    log.command(revoke("lock/revoked" + round, revoked));
    closed.propose(release("election/next" + round, elected, 0, 0, true));

    a.propose(write(map, new Change("plain", "4", ABSENT, UNLIMITED)));
    a.propose(
        write(
            map,
            new Change("größe", null, ANY, UNLIMITED),
            new Change("plain", "5", version + 1, UNLIMITED)));
    long next = a.propose(write(map, new Change("plain", "6", version, UNLIMITED)));
    log.command(write(map, new Change("plain", null, next, UNLIMITED)));
    application(new Catalog.Keep("Price"));
    if (hasLatestFormat()) {
      application(new Catalog.Keep(LONG_TIMER_NAME));
      log.session(new Propose(b.key, undone, 1, add(COUNTER, 1000)));
      log.skipped(
          new Propose(a.key, a.sequence + 1, 1, add(COUNTER, 99)), add(COUNTER, 1000), false);
      long holder = a.claim("lock/guard", 1, false);
      a.propose(
          ifHeld("lock/guard" + round, holder, map, new Change("plain", "7", ANY, UNLIMITED)));
      a.propose(ifHeld("lock/queue" + round, held, map, new Change("plain", "8", ANY, UNLIMITED)));
    }

    log.session(new CloseSession(closed.key));
    log.session(new EndSessions(ended.owner));
    new Client(replaced.owner, DAY, replaced.key).propose(add(COUNTER, 1));
    for (long expiry : List.of(start + 10_000, keptUntil, briefUntil, sessionUntil)) {
      log.timersAround(expiry);
    }
    expired.propose(add(COUNTER, 1000));
    log.checkpoint();
    log.checkpoint();
  }

  private boolean hasLatestFormat() {
    return round > 1;
  }

  private void putValues() throws IOException {
    for (Catalog.Value value : Catalog.samples()) {
      application(new Catalog.Put(value.getClass().getSimpleName(), value));
    }
  }

  private void application(Catalog.Command command) throws IOException {
    if (SampleGroups.usesApplication(group)) {
      log.command(Catalog.CODEC.encode(command));
    }
  }
}
