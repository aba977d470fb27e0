package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftNode;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.status.NodeStatus;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Spring halts the JVM at the end of a training run, so each run has its own process. */
@Tag("slow")
class TrainingRunTest {
  @TempDir private Path image;
  @TempDir private Path logs;

  /** Injects the beans of a node and of a client, and uses them while it starts. */
  @Configuration(proxyBeanMethods = false)
  static class Service extends ReplicasTest.Service {
    @Bean
    String user(RaftNode<?> node, RaftClient client, RaftGroup group, Coordination coordination) {
      coordination.election("job").whenElected(_ -> Runtime.getRuntime().halt(3));
      coordination.map("settings").localCopy();
      assertThat(group).isSameAs(node);
      // The round trip also gives the node the time to call its members.
      assertThat(client.clusterStatus().handle((cluster, _) -> cluster).join())
          .matches(cluster -> cluster == null || cluster.leader() == null);
      assertThat(node.status().health().state()).isEqualTo(NodeStatus.State.WAITING);
      assertThat(node.status().configuration().members()).isEmpty();
      return "used";
    }

    public static void main(String[] args) {
      new SpringApplicationBuilder(Service.class).web(WebApplicationType.NONE).run(args);
      System.exit(4);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "--balsa.members=n1=localhost:1,n2=PEER --balsa.id=n1 --balsa.data=data --balsa.insecure=true",
        "--balsa.members=n2=PEER --balsa.id=shop --balsa.insecure=true",
        "--balsa.members=n2=PEER --balsa.data=data --balsa.tls.key=/run/secrets/missing.key"
      })
  void runsNoJobCallsNobodyAndLeavesNothing(String properties) throws Exception {
    try (ServerSocketChannel peer = ServerSocketChannel.open()) {
      peer.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
          .configureBlocking(false);
      train(properties.replace("PEER", "localhost:" + peer.socket().getLocalPort()));
      assertThat(peer.accept()).isNull();
      assertThat(image).isEmptyDirectory();
    }
  }

  private void train(String properties) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dspring.context.exit=onRefresh",
                "-Djava.io.tmpdir=" + image,
                "-cp",
                System.getProperty("java.class.path"),
                Service.class.getName(),
                "--logging.level.org.springframework.boot.diagnostics=error"));
    command.addAll(List.of(properties.split(" ")));
    Path log = logs.resolve("log");
    Process service =
        new ProcessBuilder(command)
            .directory(image.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertThat(service.waitFor(2, TimeUnit.MINUTES)).isTrue();
      assertThat(service.exitValue()).as(Files.readString(log)).isZero();
    } finally {
      service.destroyForcibly();
    }
  }
}
