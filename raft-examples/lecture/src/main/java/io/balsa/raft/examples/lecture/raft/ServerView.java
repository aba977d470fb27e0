package io.balsa.raft.examples.lecture.raft;

import io.balsa.raft.core.Raft;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.examples.lecture.simulation.NodeView;
import io.balsa.raft.examples.lecture.simulation.NodeView.Action;
import io.balsa.raft.examples.lecture.simulation.NodeView.LogCell;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Role;
import java.util.ArrayList;
import java.util.List;

/** Describes one node for the page. */
final class ServerView {
  private final Server server;
  private final Raft raft;
  private final Server leader;

  /**
   * Creates the view.
   *
   * @param leader the present leader, or null
   */
  ServerView(Server server, Server leader) {
    this.server = server;
    this.leader = leader;
    raft = server.raft();
  }

  NodeView toNodeView() {
    boolean isRunning = raft != null;
    return new NodeView(
        server.id().value(),
        isRunning ? tone() : "stopped",
        isRunning ? role() : "stopped",
        isRunning ? raft.term() : server.disk().restore().hardState().term(),
        isRunning && mayCampaign() ? raft.ticksToElection() : 0,
        2L * Server.OPTIONS.electionTicks(),
        server.variables().toString(),
        server.disk().snapshot() == null ? 0 : server.disk().snapshot().metadata().index(),
        log(),
        actions());
  }

  private String role() {
    return switch (raft.role()) {
      case LEADER -> "leader";
      case CANDIDATE -> "candidate";
      case PRE_CANDIDATE -> "pre-candidate";
      default -> mayCampaign() ? "follower" : "learner";
    };
  }

  private boolean mayCampaign() {
    return raft.configuration().isVoter(server.id());
  }

  private String tone() {
    if (raft.role() == Role.FOLLOWER) {
      return "calm";
    }
    return raft.role() == Role.LEADER ? "leading" : "busy";
  }

  private List<LogCell> log() {
    long committed = raft == null ? server.variables().appliedIndex() : raft.commitIndex();
    List<LogCell> cells = new ArrayList<>();
    for (Entry e : server.disk().entries()) {
      cells.add(new LogCell(e.index(), e.term(), text(e), e.index() <= committed));
    }
    return cells;
  }

  static String text(Entry entry) {
    return switch (entry.type()) {
      case COMMAND -> Variables.textOf(entry);
      case CONFIGURATION -> {
        Configuration configuration = Configuration.fromBytes(entry.data());
        yield configuration.isJoint() ? "joint" : configuration.isPrepared() ? "prep." : "conf.";
      }
      default -> "–";
    };
  }

  private List<Action> actions() {
    String id = " " + server.id();
    List<Action> actions = new ArrayList<>();
    if (raft == null) {
      actions.add(new Action("start" + id, "Restart"));
    } else {
      actions.add(new Action("stop" + id, "Stop"));
      if (server != leader) {
        actions.add(new Action("expire" + id, "Expire timer"));
        actions.add(new Action("transfer" + id, "Make leader"));
      }
      actions.add(new Action("write {command}" + id, "Write to it"));
      actions.add(new Action("read" + id, "Read"));
      actions.add(new Action("readold" + id, "Read its own state"));
      actions.add(new Action("snapshot" + id, "Take snapshot"));
    }
    actions.add(new Action("remove" + id, "Remove"));
    return actions;
  }
}
