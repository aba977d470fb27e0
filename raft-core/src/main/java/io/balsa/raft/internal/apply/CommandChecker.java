package io.balsa.raft.internal.apply;

import io.balsa.raft.StateMachine;
import io.balsa.raft.UnknownCommandException;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.protocol.ClientRequest.Propose;
import io.balsa.raft.internal.protocol.SessionKey;
import io.balsa.raft.internal.request.Proposal;
import io.balsa.raft.internal.request.Verdict;
import io.balsa.raft.internal.session.SessionEntry;
import io.balsa.raft.internal.session.SessionTable;
import io.balsa.raft.internal.settings.NodeSettings;
import io.balsa.raft.internal.support.LogFormat;
import io.balsa.raft.internal.support.StateModule;
import io.balsa.raft.internal.support.Throwables;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Calls {@link StateMachine#checkKnown} for the commands that the leader wants to append. Confined
 * to the apply thread, so that no check overlaps another call of the state machine.
 */
@NullMarked
final class CommandChecker {
  private static final int MAX_SLOW = 1024;

  private record CommandId(SessionKey session, long sequence) {}

  private final NodeSettings settings;

  /** A session repeats a command that takes long. Checking each copy would starve the first one. */
  private final Map<CommandId, Verdict> slow = new HashMap<>();

  CommandChecker(NodeSettings settings) {
    this.settings = settings;
  }

  /** Checks a command, or the last part of one, whose other parts the sessions have. */
  Verdict check(Proposal proposal, SessionTable sessions) {
    if (proposal.type == EntryType.COMMAND) {
      return check(proposal.command);
    } else if (!(SessionEntry.request(proposal.command) instanceof Propose request)) {
      return Verdict.PASSED; // each replica refuses an invalid entry
    } else if (request.offset() + request.command().length < request.size()) {
      return Verdict.PASSED;
    } else {
      byte[] command = request.offset() == 0 ? request.command() : sessions.preview(request);
      return command == null ? Verdict.INCOMPLETE : checkOnce(request, command);
    }
  }

  private Verdict checkOnce(Propose request, byte[] command) {
    CommandId id = new CommandId(request.session(), request.sequence());
    Verdict verdict = slow.get(id);
    if (verdict == null) {
      long start = settings.environment().nanoTime();
      verdict = check(command);
      if (settings.environment().nanoTime() - start >= settings.tickNanos()) {
        if (slow.size() == MAX_SLOW) {
          slow.clear();
        }
        slow.put(id, verdict);
      }
    }
    return verdict;
  }

  private Verdict check(byte[] command) {
    try {
      settings.stateMachine().checkKnown(command);
    } catch (UnknownCommandException e) {
      return new Verdict.Refused(
          ("leader %s does not know this command: %s. Upgrade all nodes before you send it, or"
                  + " check that the client uses the right cluster")
              .formatted(settings.id(), Throwables.brief(Throwables.message(e))));
    } catch (Throwable e) {
      Throwables.rethrowIfFatal(e);
      return new Verdict.Refused(
          "leader %s refuses this command, because StateMachine.checkKnown threw %s"
              .formatted(settings.id(), Throwables.brief(e)));
    }
    int format = LogFormat.FIRST;
    for (StateModule module : settings.modules()) {
      format = Math.max(format, module.formatOf(command));
    }
    return format == LogFormat.FIRST ? Verdict.PASSED : new Verdict.Known(format);
  }
}
