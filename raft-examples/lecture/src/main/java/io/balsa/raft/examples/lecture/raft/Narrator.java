package io.balsa.raft.examples.lecture.raft;

import io.balsa.raft.core.Decision;
import io.balsa.raft.core.FollowerProgress;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.Raft;
import io.balsa.raft.core.RaftObserver;
import io.balsa.raft.core.RaftView;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.examples.lecture.simulation.Journal;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** Explains each decision of one node in a sentence, with the section of the dissertation. */
final class Narrator implements RaftObserver {
  private final Journal journal;
  private Message heard;
  private NodeId sender;
  private Configuration configuration;

  Narrator(Journal journal) {
    this.journal = journal;
  }

  /** Sets the configuration that decides the next events, because they may replace it. */
  void before(Configuration present) {
    configuration = present;
  }

  @Override
  public void decided(Decision decision, RaftView after) {
    String node = after.self().value();
    switch (decision) {
      case Decision.Heard d -> {
        heard = d.message();
        sender = d.from();
      }
      case Decision.Sent d -> sent(node, d);
      case Decision.RoleChanged d -> roleChanged(node, d);
      case Decision.Voted d -> voted(node, d, after);
      case Decision.Committed d -> committed(node, d.index(), after);
      case Decision.Reconfigured d -> {
        String text = node + " uses the configuration " + describe(d.configuration());
        journal.explainDetail(node, text + ", because it is the latest one in its log.", "§4.1");
      }
      case Decision.Truncated d -> {
        String text = node + " deletes its entries from index " + d.first().index();
        journal.explain(
            node, text + " on, because they conflict with the log of the leader.", "§3.5");
      }
      case Decision.Installed d -> {
        String text = node + " replaces its log by the snapshot of the leader, up to index ";
        journal.explain(node, text + d.snapshot().index() + ".", "§5.3");
      }
      case Decision.Compacted d -> {
        String text = node + " deletes the entries up to index " + d.start().index();
        journal.explain(
            node,
            text + ". It keeps the later ones, in case a follower is slightly behind.",
            "§5.1");
      }
      case Decision.Refused d ->
          journal.explain(
              node, node + " ignores a message of " + d.from() + ": " + d.reason() + ".", "");
      case Decision.Noted d -> journal.explain(node, node + ": " + d.text() + ".", "");
      case Decision.Appended _, Decision.Persisted _ -> {}
    }
  }

  private void sent(String node, Decision.Sent d) {
    if (d.message() instanceof Message.AppendEntriesRejected m && m.round() > 0) {
      rejected(node, m);
    } else if (d.lastIndex() > 0
        && d.to().equals(sender)
        && heard instanceof Message.AppendEntriesRejected) {
      String text = node + " sends entry " + (previous(d.message()).index() + 1) + " to " + d.to();
      journal.explain(node, text + " next, because both logs may be equal before it.", "§3.5");
    }
  }

  private void rejected(String node, Message.AppendEntriesRejected m) {
    LogPosition previous = previous(heard);
    String text =
        node + " rejects entry " + (previous.index() + 1) + ", because its log has no entry ";
    String hint =
        m.hint().index() == 0
            ? "."
            : ". Its last entry that may match is "
                + m.hint().index()
                + " of term "
                + m.hint().term()
                + ".";
    journal.explain(node, text + previous.index() + " of term " + previous.term() + hint, "§3.5");
  }

  private static LogPosition previous(Message message) {
    return ((Message.AppendEntries) message).previous();
  }

  // ---- elections

  private void roleChanged(String node, Decision.RoleChanged d) {
    switch (d.to()) {
      case PRE_CANDIDATE ->
          journal.explain(
              node,
              node
                  + " asks the other nodes whether they would vote for it, because "
                  + (d.reason().startsWith("the ") ? "" : "it ")
                  + d.reason()
                  + ".",
              "§9.6");
      case CANDIDATE ->
          journal.explain(
              node,
              node
                  + " starts term "
                  + d.term()
                  + " as a candidate and votes for itself, because "
                  + d.reason()
                  + ".",
              d.reason().contains("transferred") ? "§3.10" : "§3.4");
      case LEADER ->
          journal.explain(
              node,
              node + " becomes the leader of term " + d.term() + ", because " + d.reason() + ".",
              "§3.4");
      default -> becameFollower(node, d);
    }
  }

  private void becameFollower(String node, Decision.RoleChanged d) {
    String text = node + " is a follower in term " + d.term() + ": " + d.reason() + ".";
    if (d.from() == Role.LEADER) {
      String source = d.reason().contains("voter") ? "§4.2.2" : "§6.2";
      journal.explain(
          node,
          text.replace(" is a ", " steps down and is a "),
          d.reason().contains("later term") ? "§3.3" : source);
    } else if (d.from() == Role.FOLLOWER) {
      journal.explainDetail(node, text, "§3.3");
    } else {
      journal.explain(node, text, "§3.4");
    }
  }

  private void voted(String node, Decision.Voted d, RaftView after) {
    boolean isPreVote = heard instanceof Message.PreVote;
    String reason = d.reason().replace("this node", node);
    if (reason.equals(node + " has a leader") && after.role() == Role.LEADER) {
      reason = node + " is the leader";
    } else if (reason.startsWith("its log")) {
      reason = "the log of " + d.candidate() + " is up to date";
    }
    if (reason.contains("more up-to-date")) {
      reason += " (last entry: " + compare(after.last(), lastOfCandidate()) + ")";
    }
    String verb =
        isPreVote
            ? (d.granted() ? " would vote for " : " would not vote for ")
            : (d.granted() ? " votes for " : " does not vote for ");
    String term = isPreVote ? "" : " in term " + after.term();
    String text = node + verb + d.candidate() + term + ", because " + reason + ".";
    String source =
        reason.contains("log") ? "§3.6.1" : reason.contains("leader") ? "§4.2.3" : "§3.4";
    if (isPreVote && d.granted()) {
      journal.explainDetail(node, text, reason.contains("log") ? source : "§9.6");
    } else {
      journal.explain(node, text, source);
    }
  }

  private LogPosition lastOfCandidate() {
    return heard instanceof Message.PreVote m ? m.last() : ((Message.RequestVote) heard).last();
  }

  private static String compare(LogPosition own, LogPosition other) {
    return own.term() == other.term()
        ? "index " + own.index() + " against " + other.index()
        : "term " + own.term() + " against " + other.term();
  }

  // ---- the log

  void appended(Raft raft, Entry entry) {
    String node = raft.self().value();
    String text = node + " appends entry " + entry.index() + " of term " + entry.term();
    if (raft.role() != Role.LEADER) {
      journal.explainDetail(node, text + " to its log and confirms it to the leader.", "§3.5");
    } else if (entry.type() == EntryType.COMMAND) {
      String command = ", " + Variables.textOf(entry) + ", to its log";
      journal.explain(node, text + command + " and sends it to the followers.", "§3.5");
    } else if (entry.type() == EntryType.CONFIGURATION) {
      String configuration = describe(Configuration.fromBytes(entry.data()));
      journal.explain(node, text + ": the configuration " + configuration + ".", "§4.3");
    } else {
      explainEmptyEntry(node, text + ", which is empty.", raft.commitIndex() < entry.index() - 1);
    }
  }

  private void explainEmptyEntry(String node, String text, boolean hasUncommittedEntries) {
    if (hasUncommittedEntries) {
      String reason =
          " The leader commits the entries of earlier terms only together with this one.";
      journal.explain(node, text + reason, "§3.6.2");
    } else {
      journal.explainDetail(node, text, "§3.6.2");
    }
  }

  private void committed(String node, long index, RaftView after) {
    if (after.role() != Role.LEADER) {
      String text = node + " learns from the leader that entry " + index + " is committed.";
      journal.explainDetail(node, text, "§3.5");
      return;
    }
    ToLongFunction<NodeId> matches = matches((Raft) after);
    String quorum = majority(configuration.voters(), matches, index);
    if (configuration.isJoint()) {
      quorum =
          majority(configuration.outgoing(), matches, index)
              + " old members, and on "
              + quorum
              + " new members";
    }
    journal.explain(
        node,
        node + " commits entry " + index + ", because it is on " + quorum + ".",
        configuration.isJoint() ? "§4.3" : "§3.5");
  }

  /** Returns a text such as "n1, n2: 2 of 3". */
  private static String majority(List<Member> voters, ToLongFunction<NodeId> matches, long index) {
    List<String> holders = new ArrayList<>();
    for (Member voter : voters) {
      if (matches.applyAsLong(voter.id()) >= index) {
        holders.add(voter.id().value());
      }
    }
    return String.join(", ", holders) + ": " + holders.size() + " of " + voters.size();
  }

  /** Returns the index up to which each node's log is known to match the log of the leader. */
  static ToLongFunction<NodeId> matches(Raft leader) {
    List<FollowerProgress> followers = leader.followers();
    return id -> {
      for (FollowerProgress f : followers) {
        if (f.id().equals(id)) {
          return f.matchIndex();
        }
      }
      return id.equals(leader.self()) ? leader.persistedIndex() : 0;
    };
  }

  void applied(Raft raft, Entry entry) {
    if (raft.role() == Role.LEADER && entry.type() == EntryType.COMMAND) {
      String response = entry.term() == raft.term() ? " and responds to the client." : ".";
      String text = raft.self() + " executes " + Variables.textOf(entry) + response;
      journal.explain(raft.self().value(), text, "§3.5");
    }
  }

  // ---- requests

  void refused(NodeId node, String reason) {
    journal.explain(node.value(), node + " refuses the request: " + reason + ".", "");
  }

  void changed(NodeId node, Configuration configuration) {
    String text = "The change is complete. The cluster now has the configuration ";
    journal.explain(node.value(), text + describe(configuration) + ".", "§4.3");
  }

  void respondedWith(NodeId node, String state) {
    String text = " responds to the client with its present state: ";
    journal.explain(node.value(), node + text + (state.isEmpty() ? "empty" : state) + ".", "§6.4");
  }

  void tookSnapshot(NodeId node, long index) {
    String text = " writes a snapshot of its variables after entry " + index + ".";
    journal.explain(node.value(), node + text, "§5.1");
  }

  static String describe(Configuration configuration) {
    if (configuration.isJoint()) {
      return "old " + ids(configuration.outgoing()) + " and new " + ids(configuration.voters());
    }
    return ids(configuration.voters())
        + (configuration.isPrepared() ? ", while new nodes catch up" : "");
  }

  private static String ids(List<Member> members) {
    List<String> ids = new ArrayList<>();
    members.forEach(m -> ids.add(m.id().value()));
    return "{" + String.join(", ", ids) + "}";
  }
}
