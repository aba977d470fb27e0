package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ClosedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.model.Member;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import io.balsa.raft.transport.netty.Tls;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ClusterJoinerTest {
  @TempDir private Path directory;

  @Test
  @Timeout(150)
  void triesAgainAfterAnExceptionAndClosesTheNodeAfterAnError() throws Exception {
    AtomicInteger attempts = new AtomicInteger();
    Tls tls =
        tlsWithFiles((proxy, method, arguments) -> {
          if (method.getName().equals("toString")) {
            return "unreadable.pem";
          }
          throw attempts.incrementAndGet() == 1
              ? new IllegalStateException("on purpose")
              : new Error("on purpose");
        });
    Member self = Member.parse("n2=127.0.0.1:1");
    try (RaftNode<?> node =
        RaftNode.builder("n2", new StarterTest.Counter())
            .joinExistingCluster(self.address())
            .storage(FileStorage.open(directory))
            .transport(NettyTransport.insecure("127.0.0.1:0"))
            .start()) {
      ClusterJoiner joiner =
          new ClusterJoiner(node, self, List.of(self, Member.parse("n1=127.0.0.1:2")), tls);
      assertThatThrownBy(node.ready()::get).hasCauseInstanceOf(ClosedException.class);
      joiner.close();
      assertThat(attempts).hasValue(2);
    }
  }

  private static Tls tlsWithFiles(InvocationHandler calls) {
    Path file =
        (Path)
            Proxy.newProxyInstance(Path.class.getClassLoader(), new Class<?>[] {Path.class}, calls);
    return Tls.builder()
        .clusterName("test")
        .certificateChain(file)
        .privateKey(file)
        .trustedAuthorities(file)
        .build();
  }
}
