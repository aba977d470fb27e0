package io.balsa.raft.internal.request;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.StateMachine;
import io.balsa.raft.UnknownCommandException;
import io.balsa.raft.internal.monitor.Measurements;
import io.balsa.raft.internal.settings.NodeSettings;
import io.balsa.raft.internal.support.LogFormat;
import io.balsa.raft.internal.support.StateModule;
import io.balsa.raft.internal.support.ThreadState;
import io.balsa.raft.internal.support.Throwables;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Keeps the commands that fail {@link StateMachine#checkKnown} out of the leader's log, where they
 * would suspend every replica with the same release. The same goes for commands of a log format
 * that is not active, which only the leader may know. Confined to the event loop.
 *
 * <p>A refusal speaks only for this attempt: an earlier leader with a later release may have
 * appended the same command. The caller's session knows whether an earlier attempt had an unknown
 * outcome, and then reports that instead of the refusal.
 */
public final class CommandFilter {
  /** A decoder takes some tens of milliseconds for this many bytes, which heartbeats can spare. */
  private static final long BYTES_PER_POLL = 1 << 20;

  private final NodeSettings settings;
  private final Measurements measurements;

  /** Whether the state machine overrides the check. Each check copies the command of a session. */
  private final boolean hasCheck;

  /** Returns the refusal of a command of a log format, or null if the format is active. */
  private final IntFunction<NotExecutedException> formatRefusal;

  public CommandFilter(
      NodeSettings settings,
      boolean hasCheck,
      IntFunction<NotExecutedException> formatRefusal,
      Measurements measurements) {
    this.formatRefusal = formatRefusal;
    this.hasCheck = hasCheck;
    this.settings = settings;
    this.measurements = measurements;
  }

  /** Returns the size from which on further proposals wait for the next poll of the event loop. */
  public long bytesPerPoll() {
    return hasCheck ? BYTES_PER_POLL : Long.MAX_VALUE;
  }

  /** Fails the proposals with an unknown command, and removes them from the list. */
  public void refuseUnknown(List<Proposal> proposals) {
    if (!hasCheck || proposals.isEmpty()) {
      return;
    }
    ThreadState before = ThreadState.ofCurrentThread();
    Thread.currentThread().setContextClassLoader(settings.applicationLoader());
    try {
      proposals.removeIf(this::refuseIfUnknown);
    } finally {
      before.restore();
    }
  }

  private boolean refuseIfUnknown(Proposal proposal) {
    byte[] command = proposal.wholeCommand();
    NotExecutedException refusal = command == null ? null : refusal(command);
    if (refusal != null) {
      if (refusal.isPermanent()) {
        measurements.failed(refusal.getMessage());
      }
      proposal.failed(refusal);
    }
    return refusal != null;
  }

  private NotExecutedException refusal(byte[] command) {
    String reason = check(command);
    if (reason != null) {
      return NotExecutedException.permanent(reason);
    }
    int format = LogFormat.FIRST;
    for (StateModule module : settings.modules()) {
      format = Math.max(format, module.formatOf(command));
    }
    return formatRefusal.apply(format);
  }

  /** Returns the reason to refuse a command, or null. */
  private String check(byte[] command) {
    try {
      settings.stateMachine().checkKnown(command);
      return null;
    } catch (UnknownCommandException e) {
      return ("leader %s does not know this command: %s. Upgrade all nodes before you send it, or"
              + " check that the client uses the right cluster")
          .formatted(settings.id(), Throwables.brief(Throwables.message(e)));
    } catch (Throwable e) {
      Throwables.rethrowIfFatal(e);
      return "leader %s refuses this command, because StateMachine.checkKnown threw %s"
          .formatted(settings.id(), Throwables.brief(e));
    }
  }
}
