package io.balsa.raft.spring;

/** Fails the injection of locks into an application whose state machine is on disk. */
final class NoCoordinationException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  NoCoordinationException() {
    super(
        "the application uses Coordination, a LockRegistry or ShedLock, but its state machine"
            + " keeps its state on disk, and cannot have the timers that locks need: remove that use, or"
            + " define a Coordination bean that connects to another cluster");
  }
}
