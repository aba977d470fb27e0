package io.balsa.raft.internal.replicas;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.NotExecutedException.Reason;
import io.balsa.raft.core.AdminOperation;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.apply.ReplicaView;
import io.balsa.raft.internal.apply.ReplicatedStateMachine;
import io.balsa.raft.internal.event.Completion;
import io.balsa.raft.internal.monitor.EventRecorder;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.support.LogFormat;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeEvent.Kind;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Activates a version of the state machine by an entry once all members support it, and likewise a
 * {@link LogFormat}. A <i>version</i> numbers the behavior of the state machine, and all replicas
 * switch to a new one at the same entry.
 */
public final class Activations {
  private final int ownVersion;
  private final ReplicaView state;
  private final Reports reports;
  private final EventRecorder events;

  /** The latest term in which this node has appended the activation of a format. */
  private long formatTerm;

  private int loggedVersion = 1;
  private String loggedObstacle = "";

  public Activations(int ownVersion, ReplicaView state, Reports reports, EventRecorder events) {
    this.ownVersion = ownVersion;
    this.state = state;
    this.reports = reports;
    this.events = events;
  }

  // ---- versions

  public void logVersion() {
    if (state.version() != loggedVersion) {
      loggedVersion = state.version();
      events.info(
          Kind.STATE_MACHINE, "version " + loggedVersion + " of the state machine is active");
    }
  }

  public void activateVersion(OwnEntries log) {
    if (!log.mayAppend()) {
      return;
    }
    int supported = ownVersion;
    String obstacle = "";
    for (Member member : log.raft.configuration().members()) {
      Packet.ReplicaReport report = reports.of(member.id());
      int version = report == null ? 0 : report.version();
      if (version < ownVersion) {
        obstacle += (obstacle.isEmpty() ? "waiting for " : ", ") + member.id() + describe(report);
      }
      supported = Math.min(supported, version);
    }
    if (supported > state.version() && !state.isVersionHeld()) {
      byte[] version = ReplicatedStateMachine.version(supported, false);
      log.append(EntryType.VERSION, version);
    }
    if (obstacle.isEmpty() && state.isVersionHeld()) {
      obstacle = "an operator has prevented the activation of versions after " + state.version();
    }
    if (!obstacle.isEmpty() && !obstacle.equals(loggedObstacle) && state.version() < ownVersion) {
      events.info(
          Kind.STATE_MACHINE,
          "version %d of the state machine is not active yet: %s".formatted(ownVersion, obstacle));
    }
    loggedObstacle = obstacle;
  }

  private static String describe(Packet.@Nullable ReplicaReport report) {
    return report == null ? " (not connected)" : " (has version " + report.version() + ")";
  }

  /**
   * Activates a version, or prevents the activation of later versions, at the request of an
   * operator.
   */
  public void setVersion(OwnEntries log, AdminOperation.SetVersion operation, Completion request) {
    boolean knowsMembers = log.hasBegunTerm() && reports.areAllDue();
    if (operation.version() > 0 && !knowsMembers) {
      request.failed(
          new NotExecutedException(
              "the leader does not know the versions of all members yet: try again soon"));
      return;
    }
    for (Map.Entry<NodeId, Packet.ReplicaReport> e : reports.all().entrySet()) {
      if (e.getValue().version() < operation.version()) {
        request.failed(
            new NotExecutedException(
                Reason.VERSION_NOT_ACTIVE,
                "%s has version %d of the state machine: upgrade it, or remove it from the cluster"
                    .formatted(e.getKey(), e.getValue().version())));
        return;
      }
    }
    int supported =
        log.raft.configuration().members().stream()
            .map(member -> reports.of(member.id()))
            .mapToInt(report -> report == null ? 0 : report.version())
            .min()
            .orElse(0);
    int next = Math.max(supported, state.version());
    if (operation.version() > 0 && operation.version() < next) {
      String reason =
          operation.version() < state.version()
              ? "version %d is active already, and cannot be taken back".formatted(state.version())
              : ("the members have version %d, which would become active at once: activate that"
                      + " version, or downgrade the members first")
                  .formatted(next);
      request.failed(new NotExecutedException(reason));
      return;
    }
    int version = Math.max(operation.version(), state.version());
    byte[] data = ReplicatedStateMachine.version(version, operation.held());
    log.append(EntryType.VERSION, data, request);
  }

  // ---- log formats

  /**
   * Returns whether the first commands of a cluster must wait for the activation of the latest
   * format, so that none of them meets the limits of an earlier one. If a member prevents that,
   * they wait until all have had time to report.
   */
  public boolean awaitsFormat(OwnEntries log) {
    if (state.format() >= LogFormat.LATEST || state.hasCommands()) {
      return false;
    }
    boolean isOver = log.mayAppend() && reports.areFirstDue(); // first: it can become true
    activateFormat(log);
    return formatTerm != log.raft.term() && !isOver;
  }

  public void activateFormat(OwnEntries log) {
    if (!log.mayAppend() || log.raft.isBeingCreated()) {
      return;
    }
    int format = LogFormat.LATEST;
    while (format > state.format() && !formatObstacle(log, format).isEmpty()) {
      format--;
    }
    if (format > state.format()
        && log.append(EntryType.VERSION, ReplicatedStateMachine.format(format))) {
      formatTerm = log.raft.term();
      if (state.hasCommands()) { // a new cluster has no earlier release
        events.info(
            Kind.STATE_MACHINE,
            "activating log format %d, which earlier releases of Balsa cannot read"
                .formatted(format));
      }
    }
  }

  /** Returns what prevents the activation of a format, or an empty text. */
  private String formatObstacle(OwnEntries log, int format) {
    if (state.isVersionHeld()) { // the earlier release of the application may have an earlier Balsa
      return "an operator holds the version: run `balsa version activate " + state.version() + "`";
    }
    for (Member member : log.raft.configuration().members()) {
      Packet.ReplicaReport report = reports.of(member.id());
      if (report == null) {
        return member.id() + " is not connected: start it with this release, or remove it";
      } else if (report.format() < format) {
        return member.id() + " has an earlier release: upgrade it";
      }
    }
    return "";
  }

  /**
   * Returns why this leader refuses a command of a log format, or null if it is active. While an
   * activation may be about to happen, the refusal is an overload, which a session retries in
   * order.
   */
  public @Nullable NotExecutedException refusalOfFormat(OwnEntries log, int format) {
    if (format <= state.format()) {
      return null;
    }
    boolean isDecided = log.mayAppend() && reports.areAllDue();
    String obstacle = isDecided ? formatObstacle(log, format) : "";
    String reason =
        "this command needs Balsa's log format %d, which is not active".formatted(format);
    return obstacle.isEmpty()
        ? NotExecutedException.overload(reason + " yet")
        : NotExecutedException.permanent(
            Reason.VERSION_NOT_ACTIVE, reason + ", because " + obstacle);
  }
}
