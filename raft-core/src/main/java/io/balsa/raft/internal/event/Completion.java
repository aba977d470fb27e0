package io.balsa.raft.internal.event;

import io.balsa.raft.ClosedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.model.NodeId;

/** Gets the outcome of a request, exactly once and on any thread. */
public interface Completion {
  /** For entries of the runtime, which are proposed again if they are lost. */
  Completion NONE =
      new Completion() {
        @Override
        public void executed(long index, byte[] response) {}

        @Override
        public void failed(RaftException why) {}
      };

  /**
   * The request was executed.
   *
   * @param index the index of the command in the log, 0 for an operation
   * @param response the result of the command, empty for an operation
   */
  void executed(long index, byte[] response);

  void failed(RaftException why);

  /**
   * Like {@link #executed}, but the outcome may wait for later ones of its run.
   *
   * @return the task that passes the waiting outcomes on, the same for a whole run; or null
   */
  default Runnable executedInRun(long index, byte[] response) {
    executed(index, response);
    return null;
  }

  /**
   * Sends the outcome to the node that has forwarded the request.
   *
   * @param maxResultBytes see {@link Packet.Proposal#maxResultBytes}
   */
  record Remote(NodeId origin, long id, long maxResultBytes, OutcomeBatcher outcomes)
      implements Completion {
    private static final int MAX_REASON = 300;

    @Override
    public void executed(long index, byte[] response) {
      outcomes.executed(origin, id, index, response, maxResultBytes);
    }

    /** The origin sends a command that was not executed to the next leader. */
    @Override
    public void failed(RaftException why) {
      if (why.mayBeExecuted()) {
        outcomes.add(origin, Packet.Outcome.failed(id, Failure.UNKNOWN, brief(why), ""));
      } else {
        Failure failure = why instanceof ClosedException ? Failure.NOT_EXECUTED : Failure.of(why);
        outcomes.add(
            origin, Packet.Outcome.failed(id, failure, why.getMessage(), Failure.codeOf(why)));
      }
    }

    /** Thousands of commands can fail together, with a text of the state machine. */
    private static String brief(RaftException why) {
      String text = why.getMessage();
      return text.length() <= MAX_REASON ? text : text.substring(0, MAX_REASON) + "...";
    }
  }
}
