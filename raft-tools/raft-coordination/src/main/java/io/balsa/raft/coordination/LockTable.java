package io.balsa.raft.coordination;

import io.balsa.raft.CommandContext;
import io.balsa.raft.coordination.ClaimQueue.Holder;
import io.balsa.raft.coordination.CoordinationCommand.Acquire;
import io.balsa.raft.coordination.CoordinationCommand.Release;
import io.balsa.raft.coordination.CoordinationCommand.Withdraw;
import io.balsa.raft.coordination.CoordinationResult.Limit;
import io.balsa.raft.coordination.CoordinationResult.Status;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The claims for all locks, semaphores and elections. A lock without claims needs no memory. */
final class LockTable {
  /** Stands for the token of a claim that has ended. */
  static final long ENDED = 0;

  /** Begins the names of elections. */
  static final String ELECTION = "election/";

  private volatile ImmutableTree<String, ClaimQueue> locks = ImmutableTree.empty();
  private final NavigableSet<Ending<Long>> bySession = new TreeSet<>();

  /** The claims that have the lock for some time after their release. */
  private final NavigableSet<Ending<Long>> byExpiry = new TreeSet<>();

  /** The number of elections that each session has won. */
  private final Map<Long, Integer> electionCounts = new HashMap<>();

  private long digest;

  /** Returns the topic of the queries that wait for the token of a claim. */
  static String topic(long claim) {
    return "claim/" + claim;
  }

  ImmutableTree<String, ClaimQueue> locks() {
    return locks;
  }

  long digest() {
    return digest;
  }

  CoordinationResult acquire(CommandContext context, Acquire command) {
    String lock = command.lock();
    ClaimQueue queue = find(lock);
    if (bySession.size() + byExpiry.size() >= Limit.CLAIMS.max()) {
      return CoordinationResult.full(Limit.CLAIMS);
    } else if (!command.waits() && !hasFreePermit(lock, command.permits())) {
      return new CoordinationResult(Status.CONFLICT, 0);
    }
    long claim = context.index();
    bySession.add(new Ending<>(context.session(), lock, claim));
    queue = queue.withPermits(command.permits()).withWaiting(claim, context.session());
    boolean waits = update(context, lock, queue, false).holders().get(claim) == null;
    return new CoordinationResult(waits ? Status.WAITING : Status.DONE, claim);
  }

  /** Ends a claim now, or later if it has the lock and keeps it for some time. */
  void release(CommandContext context, Release command) {
    String lock = command.lock();
    long claim = command.claim();
    if (!bySession.remove(new Ending<>(context.session(), lock, claim))) {
      return; // ended before
    }
    Holder holder = find(lock).holders().get(claim);
    ClaimQueue queue = end(context, lock, claim);
    if (holder != null && command.keepMillis() > 0) {
      long expiry = context.time().toEpochMilli() + command.keepMillis();
      byExpiry.add(new Ending<>(expiry, lock, claim));
      countElection(lock, 0, 1);
      queue = queue.withHolder(claim, new Holder(0, holder.token(), expiry));
    }
    update(context, lock, queue, command.processEnds());
  }

  /** Ends a claim if it still waits. */
  void withdraw(CommandContext context, Withdraw command) {
    if (find(command.lock()).waiting().get(command.claim()) != null) {
      release(context, new Release(command.lock(), command.claim(), 0));
    }
  }

  /** Ends all claims of the sessions before it grants locks, so that none of them gets a lock. */
  void sessionsEnded(CommandContext context, List<Long> sessions) {
    NavigableSet<String> free = new TreeSet<>();
    for (long session : sessions) {
      for (Ending<Long> ending : Ending.take(bySession, session, 0L)) {
        put(ending.container(), end(context, ending.container(), ending.key()));
        free.add(ending.container());
      }
    }
    free.forEach(lock -> update(context, lock, find(lock), true));
  }

  /** Ends the claims whose time is over. */
  void expire(CommandContext context) {
    while (nextExpiry() <= context.time().toEpochMilli()) {
      Ending<Long> ending = byExpiry.pollFirst();
      update(context, ending.container(), end(context, ending.container(), ending.key()), false);
    }
  }

  /** Returns the next log time in milliseconds at which a claim ends. */
  long nextExpiry() {
    return byExpiry.isEmpty() ? Long.MAX_VALUE : byExpiry.first().end();
  }

  /** Returns whether a new claim gets the lock at once. */
  boolean hasFreePermit(String lock, int permits) {
    return find(lock).size() < permits;
  }

  private ClaimQueue find(String lock) {
    ClaimQueue queue = locks.get(lock);
    return queue == null ? ClaimQueue.EMPTY : queue;
  }

  private void put(String lock, ClaimQueue queue) {
    digest += hash(lock, queue) - hash(lock, find(lock));
    locks = queue.size() == 0 ? locks.without(lock) : locks.with(lock, queue);
  }

  private static long hash(String lock, ClaimQueue queue) {
    return queue.size() == 0 ? 0 : StateHash.of(lock.hashCode(), queue.permits(), queue.digest());
  }

  /** Returns the other claims for the lock. */
  private ClaimQueue end(CommandContext context, String lock, long claim) {
    ClaimQueue queue = find(lock);
    Holder holder = queue.holders().get(claim);
    if (holder != null) {
      countElection(lock, holder.session(), -1);
    }
    context.changed(topic(claim));
    return queue.without(claim);
  }

  /**
   * Gives the free permits to waiting claims, and stores the claims.
   *
   * @param processEnds whether elections spread over the remaining processes. Otherwise, the oldest
   *     claim wins, because a process whose task fails always has few elections.
   */
  private ClaimQueue update(
      CommandContext context, String lock, ClaimQueue changed, boolean processEnds) {
    ClaimQueue queue = changed;
    while (queue.hasFreePermit()) {
      long claim =
          processEnds && lock.startsWith(ELECTION)
              ? leastElected(queue.waiting())
              : queue.waiting().at(0).getKey();
      countElection(lock, queue.waiting().get(claim), 1);
      queue = queue.granted(claim, context.index());
      context.changed(topic(claim));
    }
    put(lock, queue);
    return queue;
  }

  /** Chooses the oldest of the candidates that have won the fewest elections. */
  private long leastElected(ImmutableTree<Long, Long> waiting) {
    long first = 0;
    int fewest = Integer.MAX_VALUE;
    for (Map.Entry<Long, Long> candidate : waiting) {
      int count = electionCounts.getOrDefault(candidate.getValue(), 0);
      if (count < fewest) {
        fewest = count;
        first = candidate.getKey();
      }
    }
    return first;
  }

  private void countElection(String lock, long session, int change) {
    if (lock.startsWith(ELECTION)) {
      electionCounts.merge(session, change, (a, b) -> a + b == 0 ? null : a + b);
    }
  }

  /** Returns whether a session has the lock with this token. */
  boolean isHeld(String lock, long token) {
    for (Map.Entry<Long, Holder> holder : find(lock).holders()) {
      if (holder.getValue().token() == token && holder.getValue().session() != 0) {
        return true;
      }
    }
    return false;
  }

  /** Returns the token of a claim, {@link #ENDED}, or null while the claim waits. */
  @Nullable Long awaitToken(String lock, long claim) {
    Holder holder = find(lock).holders().get(claim);
    if (holder != null && holder.session() != 0) {
      return holder.token();
    }
    return find(lock).waiting().get(claim) == null ? ENDED : null;
  }

  /** For tests. */
  Object indexes() {
    return List.of(bySession, byExpiry, electionCounts);
  }

  /** Returns whether no claim waits for a free lock, or in front of a holder. For tests. */
  boolean invariantsHold() {
    for (Map.Entry<String, ClaimQueue> lock : locks) {
      ClaimQueue queue = lock.getValue();
      boolean isInOrder =
          queue.waiting().size() == 0
              || lock.getKey().startsWith(ELECTION)
              || queue.waiting().at(0).getKey()
                  > queue.holders().at(queue.holders().size() - 1).getKey();
      if (queue.size() == 0 || queue.hasFreePermit() || !isInOrder) {
        return false;
      }
    }
    return true;
  }

  static void write(ImmutableTree<String, ClaimQueue> locks, DataOutputStream out)
      throws IOException {
    out.writeInt(locks.size());
    for (Map.Entry<String, ClaimQueue> lock : locks) {
      ClaimQueue queue = lock.getValue();
      out.writeUTF(lock.getKey());
      out.writeInt(queue.permits());
      out.writeInt(queue.holders().size());
      for (Map.Entry<Long, Holder> holder : queue.holders()) {
        out.writeLong(holder.getKey());
        out.writeLong(holder.getValue().session());
        out.writeLong(holder.getValue().token());
        out.writeLong(holder.getValue().expiry());
      }
      out.writeInt(queue.waiting().size());
      for (Map.Entry<Long, Long> claim : queue.waiting()) {
        out.writeLong(claim.getKey());
        out.writeLong(claim.getValue());
      }
    }
  }

  void read(DataInputStream in) throws IOException {
    bySession.clear();
    byExpiry.clear();
    electionCounts.clear();
    digest = 0;
    locks = ImmutableTree.of(in.readInt(), () -> readLock(in));
  }

  private Map.Entry<String, ClaimQueue> readLock(DataInputStream in) throws IOException {
    String lock = in.readUTF();
    ClaimQueue queue = ClaimQueue.EMPTY.withPermits(in.readInt());
    for (int left = in.readInt(); left > 0; left--) {
      long claim = in.readLong();
      Holder holder = new Holder(in.readLong(), in.readLong(), in.readLong());
      queue = queue.withHolder(claim, holder);
      countElection(lock, holder.session(), 1);
      if (holder.expiry() == 0) {
        bySession.add(new Ending<>(holder.session(), lock, claim));
      } else {
        byExpiry.add(new Ending<>(holder.expiry(), lock, claim));
      }
    }
    for (int left = in.readInt(); left > 0; left--) {
      long claim = in.readLong();
      long session = in.readLong();
      queue = queue.withWaiting(claim, session);
      bySession.add(new Ending<>(session, lock, claim));
    }
    digest += hash(lock, queue);
    return Map.entry(lock, queue);
  }
}
