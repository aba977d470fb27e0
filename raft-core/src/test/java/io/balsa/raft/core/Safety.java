package io.balsa.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Checks the invariants of Raft with a view of all nodes and disks.
 *
 * <ul>
 *   <li>Election Safety: at most one leader in a term.
 *   <li>Log Matching: entries at the same position are equal, and so are those before them.
 *   <li>Leader Completeness: a new leader has every entry committed before.
 *   <li>State Machine Safety: no two nodes commit different entries at an index.
 *   <li>An entry is committed when a quorum has it on disk.
 *   <li>Terms and commit indexes never fall; a node votes once per term.
 *   <li>Every promise is on the disk of the node that makes it.
 *   <li>A read sees every entry committed on any node before its request.
 * </ul>
 */
final class Safety {
  private record Ballot(NodeId voter, long term) {}

  private record Seen(Entry entry, long previousTerm) {}

  /** The state shown by one process of a node so far. */
  private static final class Process {
    Configuration configuration;
    long term;
    long commitIndex;
    NodeId vote;
  }

  private final Map<NodeId, TestNode> nodes;
  private final Map<Long, NodeId> leaders = new TreeMap<>();
  private final Map<LogPosition, Seen> entries = new HashMap<>();
  private final Map<Ballot, NodeId> ballots = new HashMap<>();
  private final List<Entry> committed = new ArrayList<>();
  private final Map<NodeId, Process> processes = new HashMap<>();
  private final Map<Long, Integer> readsAsked = new HashMap<>();

  Safety(Map<NodeId, TestNode> nodes) {
    this.nodes = nodes;
  }

  List<Entry> committed() {
    return committed;
  }

  Map<Long, NodeId> leaders() {
    return leaders;
  }

  void started(TestNode node) {
    Process process = new Process();
    process.term = node.disk.hardState().term();
    process.vote = node.disk.hardState().votedFor();
    processes.put(node.id, process);
    checkEntries(node, node.log());
  }

  /** The node has lost its promises, so they are no longer checked. */
  void wiped(NodeId id) {
    ballots.keySet().removeIf(b -> b.voter.equals(id));
  }

  void readAsked(long id) {
    readsAsked.put(id, committed.size());
  }

  /** After a step, or a batch of them. */
  void check(TestNode node, Effects effects, boolean oneStep) {
    Raft raft = node.raft();
    raft.checkInvariants();
    checkHardState(node);
    if (effects.save() != null) {
      checkEntries(node, effects.save().entries());
    }
    boolean isNew = node.leads() && leaders.putIfAbsent(raft.term(), node.id) == null;
    // A leader that learns late of its election need not have entries of later terms.
    if (isNew
        && (committed.isEmpty() || committed.get(committed.size() - 1).term() < raft.term())) {
      for (Entry entry : committed) {
        assertThat(node.holds(entry.position()))
            .as("new leader %s has the committed entry %s", node, entry)
            .isTrue();
      }
    }
    if (node.leads()) {
      assertThat(leaders.get(raft.term())).as("leader of term %s", raft.term()).isEqualTo(node.id);
    }
    checkCommitted(node, oneStep);
    for (Effects.Readable readable : effects.readable()) {
      Integer atLeast = readsAsked.remove(readable.id());
      assertThat(atLeast).as("read %s is answered once", readable.id()).isNotNull();
      assertThat(readable.index())
          .as("index of read %s at %s", readable.id(), node)
          .isBetween((long) atLeast, (long) committed.size());
    }
    for (long id : effects.unreadable()) {
      assertThat(readsAsked.remove(id)).as("read %s is answered once", id).isNotNull();
    }
  }

  private void checkHardState(TestNode node) {
    Raft raft = node.raft();
    Process process = processes.get(node.id);
    assertThat(raft.term()).as("term of %s", node).isGreaterThanOrEqualTo(process.term);
    if (raft.term() == process.term && process.vote != null) {
      assertThat(raft.votedFor()).as("vote of %s", node).isEqualTo(process.vote);
    }
    process.term = raft.term();
    process.vote = raft.votedFor();
  }

  private void checkEntries(TestNode node, List<Entry> added) {
    long previousTerm = 0;
    for (int i = 0; i < added.size(); i++) {
      Entry entry = added.get(i);
      boolean follows = i > 0 && added.get(i - 1).index() == entry.index() - 1;
      if (follows) {
        previousTerm = added.get(i - 1).term();
      } else if (node.holds(entry.position())) {
        previousTerm = entry.index() == 1 ? 0 : node.log().get((int) entry.index() - 2).term();
      } else {
        continue; // replaced within the same save
      }
      Seen before = entries.putIfAbsent(entry.position(), new Seen(entry, previousTerm));
      if (before != null) {
        assertThat(new Seen(entry, previousTerm)).as("entry of %s", node).isEqualTo(before);
      }
    }
  }

  private void checkCommitted(TestNode node, boolean oneStep) {
    Process process = processes.get(node.id);
    long commitIndex = node.raft().commitIndex();
    assertThat(commitIndex)
        .as("commit index of %s", node)
        .isGreaterThanOrEqualTo(process.commitIndex);
    for (long i = process.commitIndex + 1; i <= commitIndex; i++) {
      Entry entry = node.log().get((int) i - 1);
      if (i > committed.size()) {
        if (oneStep && node.leads()) {
          LogPosition position = entry.position();
          assertThat(hasDecided(node, process.configuration, id -> isDurable(id, position)))
              .as("a quorum has the entry %s, committed by %s, on disk", entry, node)
              .isTrue();
        }
        committed.add(entry);
      }
      assertThat(entry).as("committed by %s", node).isEqualTo(committed.get((int) i - 1));
    }
    process.commitIndex = commitIndex;
    process.configuration = node.raft().configuration();
  }

  /** The next configuration may follow a commit in the same step; it did not decide the commit. */
  private static boolean hasDecided(
      TestNode node, Configuration before, Predicate<NodeId> isDurable) {
    boolean isNext = node.raft().configurationIndex() > node.raft().commitIndex();
    return node.raft().configuration().hasQuorum(isDurable)
        || (isNext && before != null && before.hasQuorum(isDurable));
  }

  private boolean isDurable(NodeId id, LogPosition position) {
    TestNode node = nodes.get(id);
    return node != null && node.disk.holds(position);
  }

  /** Before a message leaves. */
  void checkPromise(TestNode from, NodeId to, Message message) {
    HardState disk = from.disk.hardState();
    if (!(message instanceof Message.PreVote)) {
      assertThat(disk.term())
          .as("%s says %s, so its term is on disk", from, message)
          .isGreaterThanOrEqualTo(message.term());
    }
    if (message instanceof Message.RequestVote m) {
      promiseVote(from, m.term(), from.id);
    } else if (message instanceof Message.RequestVoteReply m && m.granted()) {
      promiseVote(from, m.term(), to);
    } else if (message instanceof Message.AppendEntriesAccepted m && m.matchIndex() > 0) {
      if (m.term() < from.raft().term()) {
        return; // sent in an earlier step of the batch, by a log that has changed since
      }
      Entry last = from.log().get((int) m.matchIndex() - 1);
      assertThat(from.disk.holds(last.position()))
          .as("%s acknowledges %s, so it is on disk", from, last)
          .isTrue();
    }
  }

  private void promiseVote(TestNode voter, long term, NodeId candidate) {
    HardState disk = voter.disk.hardState();
    if (disk.term() == term) {
      assertThat(disk.votedFor())
          .as("vote of %s in term %s on disk", voter, term)
          .isEqualTo(candidate);
    }
    NodeId before = ballots.putIfAbsent(new Ballot(voter.id, term), candidate);
    assertThat(before == null || before.equals(candidate))
        .as("%s votes for %s in term %s after voting for %s", voter, candidate, term, before)
        .isTrue();
  }
}
