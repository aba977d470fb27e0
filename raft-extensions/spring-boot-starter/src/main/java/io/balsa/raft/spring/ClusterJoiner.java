package io.balsa.raft.spring;

import io.balsa.raft.RaftNode;
import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.transport.netty.Tls;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Adds this node to a running cluster. This is necessary if the members in the properties were
 * extended after the start of the cluster, because the other nodes read only the members in their
 * log.
 */
final class ClusterJoiner {
  /** A new cluster usually starts within this time, and then needs no request. */
  private static final long PAUSE_SECONDS = 3;

  /** The other nodes may not have started during the first rounds, so failures are no warnings. */
  private static final int QUIET_ROUNDS = 4;

  private final RaftNode<?> node;
  private final Future<?> ready;
  private final Member self;
  private final List<Member> others;
  private final @Nullable Tls tls;
  private final BackgroundLogger log;

  private final Thread thread =
      Thread.ofPlatform().daemon().name("balsa-join").unstarted(this::run);
  private volatile boolean isClosed;

  /** Starts to observe a node. */
  ClusterJoiner(RaftNode<?> node, Member self, List<Member> members, @Nullable Tls tls) {
    this.node = node;
    ready = node.ready();
    this.self = self;
    this.others = members.stream().filter(other -> !other.equals(self)).toList();
    this.tls = tls;
    log = new BackgroundLogger(ClusterJoiner.class).limited(self.id().value(), System::nanoTime);
    thread.setUncaughtExceptionHandler((ended, cause) -> fail(cause));
    thread.start();
  }

  private void run() {
    for (int round = 0; !isClosed && !ready.isDone(); round++) {
      try {
        TimeUnit.SECONDS.sleep(PAUSE_SECONDS);
        for (Member other : others) {
          if (!isClosed && isWaiting()) {
            join(other, round < QUIET_ROUNDS ? Level.DEBUG : Level.WARN);
          }
        }
      } catch (InterruptedException e) {
        // only close ends the attempts, because the application can interrupt any thread
      }
    }
  }

  private boolean isWaiting() {
    return node.status().health().state() == NodeStatus.State.WAITING;
  }

  private void join(Member other, Level ofFailure) throws InterruptedException {
    try (RaftAdmin admin = connect(other)) {
      Configuration members = admin.status().get().configuration();
      if (!members.members().isEmpty() && members.member(self.id()) == null) {
        log.info("joining the cluster {}, as balsa.members says", members.members());
        admin.changeConfiguration(current -> current.withVoter(self)).get();
      }
    } catch (IOException | ExecutionException | RuntimeException e) {
      log.log(
          ofFailure, "cannot join the cluster through {}; trying again: {}", other, e.toString());
    }
  }

  /** A closed node fails the liveness probe. An open one would wait for ever. */
  private void fail(Throwable cause) {
    log.error("cannot join the cluster; closing the node", cause);
    node.close();
  }

  private RaftAdmin connect(Member other) throws IOException {
    return tls == null
        ? RaftAdmin.connectInsecure(other.address(), "default")
        : RaftAdmin.connect(other.address(), "default", tls);
  }

  void close() throws InterruptedException {
    isClosed = true;
    thread.interrupt();
    thread.join();
  }
}
