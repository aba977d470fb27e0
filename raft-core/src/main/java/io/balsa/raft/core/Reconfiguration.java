package io.balsa.raft.core;

import static java.util.Objects.requireNonNull;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The configuration changes of a leader (sections 4.2 and 4.3). A change is a sequence of
 * configurations in the log, and the leader appends each only when the previous one is committed:
 *
 * <pre>
 *            ┌──── no catch-up is needed ─────┐
 *            │                                ▼
 *  simple (C_old) ──► prepared ──caught up──► joint (C_old,new) ──► simple (C_new)
 *            ▲           │
 *            └── abort ──┘
 * </pre>
 *
 * <p>A joint configuration cannot be taken back, and stops the cluster if the new voters have no
 * quorum. So a change begins with a prepared configuration if it adds voters, or if its quorum is
 * not known to be up to date. In that step, the new members get entries, but only the old voters
 * count. New voters catch up in rounds (section 4.2.1), each of which covers the entries committed
 * at its start, and the change proceeds after a round that is short enough. If all voters have
 * incarnations, a new voter needs one, too, because it could otherwise vote with an empty log after
 * the loss of its disk. If a new voter cannot catch up, its incarnation stays unknown, or the new
 * quorum does not respond, the leader aborts: it appends {@code C_old} again, and the change fails.
 *
 * <p>The last configuration of the log determines the next step, so a new leader completes the
 * change that its predecessor started. There is one change at a time, and none before an entry of
 * this term is committed. Each request gets one result: when a simple configuration is committed
 * again, or when this node stops leading before that.
 *
 * <p>The leader also begins changes without a request:
 *
 * <ul>
 *   <li>A member with a new incarnation has lost its disk. It becomes a learner under that
 *       incarnation, and a voter again once it has caught up. The configuration marks it as
 *       rejoining, so every leader can continue.
 *   <li>The creator of a group makes its founding members voters, once they have joined. It accepts
 *       no request before.
 * </ul>
 */
final class Reconfiguration {
  /** Election timeouts without progress after which a new voter has failed. */
  private static final int STALL_TIMEOUTS = 10;

  /** Rounds after which a new voter that has not caught up has failed. */
  private static final int MAX_ROUNDS = 10;

  /** The progress of a new voter that is catching up. */
  private static final class NewVoter {
    long matchIndex;
    long since;

    NewVoter(long matchIndex, long now) {
      this.matchIndex = matchIndex;
      since = now;
    }
  }

  private final Raft raft;
  private final Leader leader;
  private final Map<NodeId, NewVoter> newVoters = new TreeMap<>();
  private final Set<NodeId> identifiedInTerm = new TreeSet<>();

  /** The index of the last configuration that this leader has seen committed. */
  private long committedIndex = -1;

  /** The commit index at the start of the current round of catching up. */
  private long requiredIndex;

  /** The tick at which the current catch-up round began. */
  private long roundSince;

  /** The number of catch-up rounds, including the current one. */
  private int rounds;

  /** The latest tick at which the new configuration had a ready quorum, or the catch-up began. */
  private long quorumActiveAt;

  private @Nullable Long request;
  private @Nullable String failure;

  Reconfiguration(Raft raft, Leader leader) {
    this.raft = raft;
    this.leader = leader;
  }

  // ---- requests

  void request(long id, AdminOperation.ChangeConfiguration change) {
    Configuration current = raft.configuration();
    Configuration target = Configurations.completed(current, change.target());
    String objection = objection(change, target);
    if (objection != null || target.equals(current)) {
      raft.output.complete(id, objection);
    } else {
      request = id;
      begin(target);
    }
  }

  private @Nullable String objection(AdminOperation.ChangeConfiguration e, Configuration target) {
    long index = raft.configurations.currentIndex();
    if (!e.target().isSimple()) {
      return "the requested configuration must be simple, but is "
          + (e.target().isJoint() ? "joint" : "prepared");
    } else if (!Configurations.isKnown(e.target())) {
      return "the requested configuration has a role that the leader does not know: upgrade the"
          + " leader";
    } else if (raft.configuration().isFounding()) {
      return "the group is being created: start all its members, or repeat createGroup with others";
    } else if (!leader.hasCommittedInTerm()) {
      return "the leader has not committed an entry of its term yet";
    } else if (!isIdle()) {
      return "another configuration change is in progress";
    } else if (leader.isHandingOver()) {
      return "the leader is transferring its leadership";
    } else if (e.expectedIndex() != AdminOperation.ChangeConfiguration.ANY
        && e.expectedIndex() != index) {
      return "another change was faster: the request applies to the configuration with index "
          + e.expectedIndex()
          + ", but the current configuration has index "
          + index;
    }
    return quorumObjection(target);
  }

  /** Refuses a change to a configuration that could not commit any entry. */
  private @Nullable String quorumObjection(Configuration target) {
    Configuration current = raft.configuration();
    if (!firstStep(target).hasQuorum(id -> true)) {
      return "the change replaces too many voters at once: the remaining voters are not a quorum";
    }
    List<NodeId> silent = new ArrayList<>();
    for (Member m : target.voters()) {
      if (!Configurations.isNewVoter(current, m) && !leader.isPresumedActive(m.id())) {
        silent.add(m.id());
      }
    }
    return target.hasQuorum(id -> !silent.contains(id))
        ? null
        : "the new configuration would have no quorum: no response from " + silent;
  }

  private boolean isIdle() {
    return committedIndex == raft.configurations.currentIndex() && raft.configuration().isSimple();
  }

  /**
   * A prepared configuration can be aborted, but a joint one without a quorum stops the cluster.
   */
  private Configuration firstStep(Configuration target) {
    Configuration current = raft.configuration();
    return target.voters().stream().anyMatch(m -> Configurations.isNewVoter(current, m))
            || !target.hasQuorum(leader::isUpToDate)
        ? Configurations.prepared(current, target)
        : Configurations.joint(current, target);
  }

  private void begin(Configuration target) {
    leader.appendConfiguration(firstStep(pinned(target)));
  }

  /**
   * The incarnations of new voters are fixed only once they have caught up, because another node
   * may take the id until then.
   */
  private Configuration pinned(Configuration target) {
    Map<NodeId, UUID> known = new TreeMap<>(raft.knownIncarnations);
    known.keySet().removeIf(id -> target.isVoter(id) && !raft.configuration().isVoter(id));
    return Configurations.pinned(target, known);
  }

  // ---- the steps of a change

  /** Called when the commit index has risen. */
  void onCommit() {
    long index = raft.configurations.currentIndex();
    if (index > raft.log.commitIndex() || index == committedIndex) {
      return;
    }
    committedIndex = index;
    requiredIndex = raft.log.commitIndex();
    Configuration current = raft.configuration();
    if (current.isJoint()) {
      leader.appendConfiguration(Configurations.simple(current));
    } else if (current.isPrepared()) {
      startCatchUp(current);
    } else {
      complete(index);
    }
  }

  private void complete(long index) {
    if (request != null) {
      raft.output.complete(request, failure);
    }
    request = null;
    failure = null;
    leader.onChangeCommitted(index);
    readmitMember();
  }

  private void startCatchUp(Configuration prepared) {
    quorumActiveAt = leader.now();
    roundSince = leader.now();
    rounds = 1;
    for (Member m : requireNonNull(prepared.next()).voters()) {
      if (Configurations.isNewVoter(prepared, m)) {
        newVoters.put(m.id(), new NewVoter(leader.matchOf(m.id()), leader.now()));
      }
    }
    finishCatchUp();
  }

  /** Called when a follower has acknowledged a message. */
  void onProgress() {
    if (isCatchingUp()) {
      finishCatchUp();
    } else if (raft.configuration().isFounding()) {
      readmitMember();
    }
  }

  private boolean isCatchingUp() {
    return committedIndex == raft.configurations.currentIndex()
        && raft.configuration().isPrepared();
  }

  private void finishCatchUp() {
    Configuration next = requireNonNull(raft.configuration().next());
    if (newVoters.keySet().stream().allMatch(id -> hasCaughtUp(id) && !lacksIncarnation(id))
        && next.hasQuorum(this::isReady)
        && !needsAnotherRound()) {
      newVoters.clear();
      leader.appendConfiguration(
          Configurations.joint(
              raft.configuration(), Configurations.pinned(next, raft.knownIncarnations)));
    }
  }

  /** After a long round many entries may be missing, and commits would wait for them. */
  private boolean needsAnotherRound() {
    boolean wasShort = leader.now() - roundSince < raft.options.electionTicks();
    if (wasShort || requiredIndex == raft.log.commitIndex()) {
      return false;
    }
    requiredIndex = raft.log.commitIndex();
    roundSince = leader.now();
    rounds++;
    return true;
  }

  /** Returns whether a node has the entries that the current round requires (section 4.2.1). */
  private boolean hasCaughtUp(NodeId id) {
    return leader.isActive(id) && leader.matchOf(id) >= requiredIndex;
  }

  private boolean lacksIncarnation(NodeId newVoter) {
    Configuration prepared = raft.configuration();
    return !raft.knownIncarnations.containsKey(newVoter)
        && requireNonNull(requireNonNull(prepared.next()).member(newVoter)).incarnation() == null
        && prepared.voters().stream().allMatch(voter -> voter.incarnation() != null);
  }

  /** Returns whether a voter counts for the next quorum. New voters have their own time limit. */
  private boolean isReady(NodeId id) {
    return newVoters.containsKey(id) ? leader.isActive(id) : hasCaughtUp(id);
  }

  // ---- time

  void onTick() {
    if (!isCatchingUp()) {
      readmitMember();
      return;
    }
    String reason =
        newVoters.keySet().stream().allMatch(this::isProgressing) ? null : stalledVoter();
    if (reason == null && rounds > MAX_ROUNDS) {
      reason = "the new voters did not catch up within " + MAX_ROUNDS + " rounds of replication";
    }
    if (requireNonNull(raft.configuration().next()).hasQuorum(this::isReady)) {
      quorumActiveAt = leader.now();
    } else if (reason == null && isOverdue(quorumActiveAt)) {
      reason = "no quorum of the new configuration responds and is up to date";
    }
    if (reason == null) {
      finishCatchUp();
    } else {
      abort(reason);
    }
  }

  private boolean isProgressing(NodeId id) {
    NewVoter newVoter = requireNonNull(newVoters.get(id));
    long match = leader.matchOf(id);
    boolean isGettingSnapshot = leader.needsSnapshot(id) && leader.isActive(id);
    boolean isReplicating = match > newVoter.matchIndex || hasCaughtUp(id) || isGettingSnapshot;
    if (isReplicating && !lacksIncarnation(id)) {
      newVoter.since = leader.now();
      newVoter.matchIndex = match;
    }
    return !isOverdue(newVoter.since);
  }

  /** A download has no time limit, so a new voter with a full disk would block all changes. */
  void onDownloadFailed(NodeId id) {
    if (newVoters.containsKey(id)) {
      abort("new voter " + id + " cannot store the snapshot: its status names the cause");
    }
  }

  private boolean isOverdue(long since) {
    return leader.now() - since >= (long) STALL_TIMEOUTS * raft.options.electionTicks();
  }

  private String stalledVoter() {
    List<NodeId> all = new ArrayList<>(newVoters.keySet());
    all.removeIf(id -> !isOverdue(requireNonNull(newVoters.get(id)).since));
    return "new voter "
        + all.get(0)
        + " made no progress for "
        + STALL_TIMEOUTS
        + " election timeouts";
  }

  private void abort(String reason) {
    failure = reason;
    newVoters.clear();
    raft.output.note(new Decision.Noted("configuration change aborted: " + reason));
    leader.appendConfiguration(Configurations.simple(raft.configuration()));
  }

  // ---- members that have lost their disks

  /**
   * Records a peer that was identified in this term. Earlier identifications may be older than the
   * configuration, so they do not show a lost disk.
   */
  void onIdentifiedInTerm(NodeId peer) {
    identifiedInTerm.add(peer);
  }

  void onPeerIdentified(NodeId peer) {
    onIdentifiedInTerm(peer);
    readmitMember();
    if (isIdle() && hasLostItsDisk(peer)) {
      raft.output.note(
          new Decision.Noted(
              peer + " has lost its disk; it rejoins the cluster once a quorum responds"));
    }
  }

  private boolean hasLostItsDisk(NodeId id) {
    return identifiedInTerm.contains(id) && raft.hasOtherIncarnation(id);
  }

  /**
   * Starts the change that readmits a member after the loss of its disk, if a quorum can commit it.
   */
  private void readmitMember() {
    if (!isIdle() || leader.isHandingOver()) {
      return;
    }
    Configuration current = raft.configuration();
    for (Member m : current.members()) {
      if (hasLostItsDisk(m.id())) {
        Configuration target =
            Configurations.rejoining(current, m.id(), raft.knownIncarnations.get(m.id()));
        if (Configurations.joint(current, target).hasQuorum(leader::isActive)) {
          leader.appendConfiguration(Configurations.joint(current, pinned(target)));
          return;
        }
      } else if (current.isRejoining(m.id()) && hasCaughtUp(m.id())) {
        begin(current.withVoter(m));
        return;
      }
    }
    if (current.isFounding()) {
      endFounding(current);
    }
  }

  /**
   * Even a majority waits an election timeout for the others, because one change is faster than
   * two.
   */
  private void endFounding(Configuration current) {
    Configuration complete = Configurations.founded(current, id -> true);
    Configuration target = Configurations.founded(current, this::hasCaughtUp);
    boolean acceptsMajority =
        !Configurations.awaitsAll(current) && leader.now() >= raft.options.electionTicks();
    if (target.equals(complete) || (acceptsMajority && complete.hasQuorum(target::isVoter))) {
      begin(target);
    }
  }

  /** Called when this node stops leading. */
  void onEnd() {
    if (request != null) {
      raft.output.lose(request);
    }
  }

  void checkInvariants() {
    assert committedIndex <= raft.configurations.currentIndex()
        : "lost the committed configuration at " + committedIndex;
    assert newVoters.isEmpty() || raft.configuration().isPrepared()
        : "new voters " + newVoters.keySet() + " without a prepared configuration";
    assert failure == null || !isIdle() : "a finished change still has the failure: " + failure;
    assert request == null || !isIdle() : "a finished change still has the request " + request;
  }
}
