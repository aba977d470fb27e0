package io.balsa.raft.internal.apply;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.NotExecutedException.Reason;
import io.balsa.raft.StateMachine;
import io.balsa.raft.UnknownCommandException;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.protocol.ClientRequest.Propose;
import io.balsa.raft.internal.protocol.Failure;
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
import org.jspecify.annotations.Nullable;

/**
 * Calls {@link StateMachine#checkKnown} for the commands that the leader wants to append, and
 * refuses those that would probably need a rollback. Confined to the apply thread, so that no check
 * overlaps another call of the state machine.
 */
@NullMarked
final class CommandChecker {
  private static final int MAX_SLOW = 1024;

  private record CommandId(SessionKey session, long sequence) {}

  private final NodeSettings settings;
  private final UndoneCommands undone;
  private final RollbackBudget budget;

  /** A session repeats a command that takes long. Checking each copy would starve the first one. */
  private final Map<CommandId, Verdict> slow = new HashMap<>();

  CommandChecker(NodeSettings settings, UndoneCommands undone, RollbackBudget budget) {
    this.undone = undone;
    this.budget = budget;
    this.settings = settings;
  }

  /** Checks a command, or the last part of one, whose other parts the sessions have. */
  Verdict check(Proposal proposal, SessionTable sessions) {
    if (proposal.type == EntryType.COMMAND) {
      Verdict refusal = refusalAfterUndo(0, proposal.command);
      return refusal == null ? check(proposal.command) : refusal;
    } else if (!(SessionEntry.request(proposal.command) instanceof Propose request)) {
      return Verdict.PASSED; // each replica refuses an invalid entry
    } else if (request.offset() + request.command().length < request.size()) {
      return Verdict.PASSED;
    } else {
      byte[] command = request.offset() == 0 ? request.command() : sessions.preview(request);
      if (command == null) {
        return Verdict.INCOMPLETE;
      }
      Verdict refusal = refusalAfterUndo(request.session().id(), command);
      // A duplicate gets the stored result of its first attempt.
      return refusal == null || sessions.isDuplicate(request)
          ? checkOnce(request, command)
          : refusal;
    }
  }

  private @Nullable Verdict refusalAfterUndo(long session, byte[] command) {
    if (undone.isEmpty()) {
      return null;
    } else if (undone.refuses(command)) {
      Failure failure = session == 0 ? Failure.UNDONE : Failure.REFUSED;
      return new Verdict.Refused(
          (NotExecutedException) failure.exception(Failure.EQUAL_COMMAND, ""));
    } else if (budget.refuses(session, settings.environment().nanoTime())) {
      return new Verdict.Refused(
          NotExecutedException.overload(
              "recent commands have thrown an exception, and undoing each of them pauses the"
                  + " cluster. So a session without other commands must wait briefly"));
    }
    return null;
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
      return refused(
          Reason.UNKNOWN_COMMAND,
          ("leader %s does not know this command: %s. Upgrade all nodes before you send it, or"
                  + " check that the client uses the right cluster")
              .formatted(settings.id(), Throwables.brief(Throwables.message(e))));
    } catch (Throwable e) {
      Throwables.rethrowIfFatal(e);
      return refused(
          Reason.OTHER,
          "leader %s refuses this command, because StateMachine.checkKnown threw %s"
              .formatted(settings.id(), Throwables.brief(e)));
    }
    int format = LogFormat.FIRST;
    for (StateModule module : settings.modules()) {
      format = Math.max(format, module.formatOf(command));
    }
    return format == LogFormat.FIRST ? Verdict.PASSED : new Verdict.Known(format);
  }

  private static Verdict refused(Reason reason, String message) {
    return new Verdict.Refused(NotExecutedException.permanent(reason, message));
  }
}
