package io.balsa.raft.internal.support;

import io.balsa.raft.CommandContext;
import io.balsa.raft.StateMachine;
import java.util.List;

/**
 * Implemented by a state machine or a decorator that adds a state of its own to snapshots, such as
 * the locks of {@code raft-coordination}. A node without the module refuses a snapshot with this
 * state, because its state machine would misread or lose the state. The node calls the methods
 * between two commands, unless they say otherwise.
 */
public interface StateModule {

  /**
   * Returns the name of the module in snapshots and in error messages.
   *
   * @return the same short name in all releases
   */
  String moduleName();

  /**
   * Returns whether only a node with this module can restore a snapshot of the present state.
   *
   * @return false if the module adds no bytes to such a snapshot
   */
  boolean isInSnapshot();

  /**
   * Returns whether the digest covers the state of the application, too; thread-safe.
   *
   * @return false if the application has no digest, although that of the module may be in use
   */
  boolean hasCompleteDigest();

  /**
   * Reports ended sessions to the module alone, because the call of {@link
   * StateMachine#sessionsEnded} was skipped or rejected. So the module may know of them already.
   *
   * @param context the context of that call
   * @param sessions the ids of the sessions
   */
  void endSessions(CommandContext context, List<Long> sessions);

  /**
   * Returns the {@link LogFormat} that must be active before a command may enter the log. Looks
   * only at the command, and may be called from any thread at any time.
   *
   * @param command any command, also one of the application
   * @return {@link LogFormat#FIRST} for a command of another module
   */
  int formatOf(byte[] command);

  /**
   * Returns whether a command is one of the module's that {@link StateMachine#checkKnown} lets
   * pass. Runs no code of the application, and may be called from any thread at any time.
   *
   * @param command any command, also one of the application
   * @return false if only {@code checkKnown} can tell
   */
  boolean knows(byte[] command);

  /**
   * Reports the active {@link LogFormat}, after its activation and before each restore.
   *
   * @param format the format of the following commands
   */
  void useFormat(int format);
}
