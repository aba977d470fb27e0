package io.balsa.raft.spring;

import io.balsa.raft.NodeStatus;
import io.balsa.raft.RaftNode;
import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.transport.netty.Tls;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds this node to a running cluster. This is necessary if the members in the properties were
 * extended after the start of the cluster, because the other nodes read only the members in their
 * log.
 */
final class ClusterJoiner {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterJoiner.class);

  /** A new cluster usually starts within this time, and then needs no request. */
  private static final long PAUSE_SECONDS = 3;

  private static final int FAILURES_UNTIL_WARNING = 5;

  /** The warning is repeated about once a minute, because the cause can change. */
  private static final int FAILURES_PER_WARNING = 20;

  private final RaftNode<?> node;
  private final Future<?> ready;
  private final Member self;
  private final List<Member> others;
  private final @Nullable Tls tls;

  private final Map<Member, Integer> failures = new HashMap<>();

  private final Thread thread = new Thread(this::run, "balsa-join");
  private volatile boolean isClosed;

  /** Starts to observe a node. */
  ClusterJoiner(RaftNode<?> node, Member self, List<Member> members, @Nullable Tls tls) {
    this.node = node;
    ready = node.ready();
    this.self = self;
    this.others = members.stream().filter(other -> !other.equals(self)).toList();
    this.tls = tls;
    thread.setDaemon(true);
    thread.start();
  }

  private void run() {
    while (!isClosed && !ready.isDone()) {
      try {
        TimeUnit.SECONDS.sleep(PAUSE_SECONDS);
        for (Member other : others) {
          if (!isClosed && isWaiting()) {
            join(other);
          }
        }
      } catch (InterruptedException e) {
        // only close ends the attempts, because the service can interrupt any thread
      } catch (OutOfMemoryError e) {
        // there was no memory even for the warning; the next round tries again
      }
    }
  }

  private boolean isWaiting() {
    return node.status().health().state() == NodeStatus.State.WAITING;
  }

  private void join(Member other) throws InterruptedException {
    try (RaftAdmin admin = connect(other)) {
      Configuration members = admin.status().get().configuration();
      if (!members.members().isEmpty() && members.member(self.id()) == null) {
        if (failures.getOrDefault(other, 0) < FAILURES_UNTIL_WARNING) {
          LOG.info(
              "{}: joining the cluster {}, as balsa.members says", self.id(), members.members());
        }
        admin.changeConfiguration(current -> current.withVoter(self)).get();
      }
    } catch (InterruptedException e) {
      throw e;
    } catch (Throwable e) { // for example, there is no thread for the connection
      String text = "{}: cannot join the cluster through {}; trying again: {}";
      if (failures.merge(other, 1, Integer::sum) % FAILURES_PER_WARNING == FAILURES_UNTIL_WARNING) {
        LOG.warn(text, self.id(), other, e.toString());
      } else { // the other node may not have started yet
        LOG.debug(text, self.id(), other, e.toString());
      }
    }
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
