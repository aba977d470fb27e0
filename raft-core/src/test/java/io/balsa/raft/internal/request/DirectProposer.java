package io.balsa.raft.internal.request;

import java.util.function.Consumer;

/** Stands for an event loop that runs each task at once, so that each command is a run of one. */
record DirectProposer(Consumer<Proposal> loop) implements SessionService.Proposer {
  @Override
  public void propose(Proposal proposal) {
    loop.accept(proposal);
  }

  @Override
  public void proposeInLoop(Proposal proposal) {
    loop.accept(proposal);
  }

  @Override
  public void schedule(Runnable task) {
    task.run();
  }

  @Override
  public void onAccepted() {}
}
