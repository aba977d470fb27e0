package io.balsa.raft.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.transport.netty.certificates.Authority;
import io.balsa.raft.transport.netty.tls.Security;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keys and authorities are replaced while the cluster runs. */
@Tag("slow")
class KeysReloadTest {
  private final Authority old = new Authority("old");
  private final Authority fresh = new Authority("new");
  private final KeyDirectory keys1 = KeyDirectory.of(old, KeyDirectory.node("n1"));
  private final KeyDirectory keys2 = KeyDirectory.of(old, KeyDirectory.node("n2"));
  private final LogLines log = new LogLines();
  private Security security1;
  private Security security2;
  private TestNode n1;
  private TestNode n2;

  @BeforeEach
  void start() throws IOException {
    security1 = Security.tls(keys1.tls(), log.logger());
    security2 = Security.tls(keys2.tls(), new LogLines().logger());
    n1 = SecureNodes.at("n1", security1);
    n2 = SecureNodes.at("n2", security2);
    TestNode.connect(n1, n2);
  }

  @AfterEach
  void stop() {
    n1.close();
    n2.close();
  }

  private void assertConnected() {
    n1.awaitRouteTo(n2.id());
    n2.awaitRouteTo(n1.id());
  }

  /** The steps in the manual: trust both, replace the certificates, trust only the new one. */
  @Test
  void replacesAuthorityWithoutLosingConnections() throws IOException {
    for (KeyDirectory keys : new KeyDirectory[] {keys1, keys2}) {
      keys.trusting(old, fresh);
    }
    assertThat(security1.reload()).isTrue();
    assertThat(security2.reload()).isTrue();
    keys1.own(fresh.issue(KeyDirectory.node("n1")));
    keys2.own(fresh.issue(KeyDirectory.node("n2")));
    assertThat(security1.reload()).isTrue();
    assertThat(security2.reload()).isTrue();
    assertThat(n1.send(n2.id(), TestNode.heartbeat(1))).isTrue();
    assertThat(TestNode.round(n2.inbox.next().packet())).isEqualTo(1);
    assertThat(n1.inbox.losses).isEmpty();
    assertThat(n2.inbox.losses).isEmpty();
    try (TestNode n3 =
        SecureNodes.at(
            "n3", KeyDirectory.of(fresh, KeyDirectory.node("n3")).tls(), new LogLines().logger())) {
      TestNode.connect(n1, n2, n3);
    }
  }

  @Test
  void closesConnectionsThatNewKeysDoNotTrust() throws IOException {
    keys1.trusting(old, fresh).own(fresh.issue(KeyDirectory.node("n1")));
    assertThat(security1.reload()).isTrue();
    assertThat(n1.inbox.losses).isEmpty();
    keys1.trusting(fresh);
    assertThat(security1.reload()).isTrue();
    assertThat(n1.inbox.nextLoss()).isEqualTo(n2.id());
    TestNode.until(() -> !n1.send(n2.id(), TestNode.heartbeat(1)));
    assertThat(n2.inbox.nextLoss()).isEqualTo(n1.id());
    keys2.trusting(old, fresh).own(fresh.issue(KeyDirectory.node("n2")));
    assertThat(security2.reload()).isTrue();
    assertConnected();
  }

  /** The cluster may need a peer whose certificate has expired, and which could not reconnect. */
  @Test
  void checksConnectionsOnlyAfterAnAuthorityWasRemoved() throws IOException {
    Security security = Security.tls(keys1.tls(), log.logger());
    security.start(Runnable::run, periodic -> {});
    EmbeddedChannel unverified = new EmbeddedChannel();
    security.protect(unverified, false);
    keys1.trusting(old, fresh).own(fresh.issue(KeyDirectory.node("n1")));
    assertThat(security.reload()).isTrue();
    assertThat(log).noneMatch(line -> line.contains("closed the connection"));
    keys1.trusting(fresh);
    security.reload();
    assertThat(log).anyMatch(line -> line.contains("closed the connection"));
    security.close();
  }

  @Test
  void chainExpiresWithItsFirstCertificate() throws IOException {
    Files.writeString(keys1.file("own.pem"), old.certificate(), StandardOpenOption.APPEND);
    assertThat(security1.reload()).isTrue();
    assertThat(security1.certificateExpiry()).isBefore(Instant.now().plus(2, ChronoUnit.DAYS));
  }

  @Test
  void ignoresUnchangedFiles() {
    assertThat(security1.reload()).isFalse();
    assertThat(log).isEmpty();
  }

  @Test
  void keepsOldKeysAndWarnsOnceAboutInvalidFiles() throws IOException {
    String good = Files.readString(keys1.file("own.key"));
    Files.writeString(keys1.file("own.key"), "half of a k");
    assertThat(security1.reload()).isFalse();
    assertThat(security1.reload()).isFalse();
    assertThat(log)
        .singleElement()
        .asString()
        .startsWith("warn raft://orders/node/n1: ")
        .contains(keys1.file("own.key").toString());
    assertThat(n1.conditions()).contains(Condition.KEYS);
    try (TestNode n3 =
        SecureNodes.at(
            "n3", KeyDirectory.of(old, KeyDirectory.node("n3")).tls(), new LogLines().logger())) {
      TestNode.connect(n1, n2, n3);
    }
    Files.writeString(keys1.file("own.key"), good);
    Files.delete(keys1.file("ca.pem"));
    assertThat(security1.reload()).isFalse();
    assertThat(security1.reload()).isFalse();
    assertThat(log).hasSize(2);
    keys1.trusting(old);
    assertThat(security1.reload()).as("nothing has changed").isFalse();
    assertThat(n1.conditions()).doesNotContain(Condition.KEYS);
    assertThat(log).hasSize(2);
  }

  /** The clock of the authority may be ahead. */
  @Test
  void usesCertificateOnceItIsValid() throws IOException {
    Instant begin = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(4);
    keys1.own(old.issue(begin, begin.plus(100, ChronoUnit.DAYS), KeyDirectory.node("n1")));
    assertThat(security1.reload()).isFalse();
    assertThat(log.get(0)).contains(begin.toString());
    TestNode.until(security1::reload);
    assertThat(Instant.now()).isAfterOrEqualTo(begin);
    assertThat(log).hasSize(2);
  }

  @Test
  void rejectsKeysOfAnotherNode() throws IOException {
    keys1.own(old.issue(KeyDirectory.node("n7")));
    assertThat(security1.reload()).isFalse();
    assertThat(log.get(0)).contains("raft://orders/node/n7", "raft://orders/node/n1");
    assertThat(n1.send(n2.id(), TestNode.heartbeat(1))).isTrue();
  }

  @Test
  void reloadsChangedFilesPeriodicallyAlsoAfterAnInvalidOne() throws Exception {
    Path file = keys1.file("own.pem");
    try (TcpTransport impatient =
        TcpTransport.open(
            "127.0.0.1:0",
            SecureNodes.lookingForKeysOften(),
            Security.tls(keys1.tls(), log.logger()),
            java.net.InetAddress::getAllByName)) {
      String key = Files.readString(keys1.file("own.key"));
      Files.writeString(keys1.file("own.key"), "half of a k");
      TestNode.until(() -> !List.copyOf(log).isEmpty());
      Files.writeString(keys1.file("own.key"), key);
      keys1.own(old.issue(KeyDirectory.node("n1")));
      TestNode.until( // it may first see the new certificate with the old key
          () ->
              List.copyOf(log).stream()
                  .anyMatch(line -> line.startsWith("info ") && line.contains("" + file)));
      assertThat(impatient.address()).isNotEmpty();
    }
  }

  /** Installs a certificate for n1 and returns whether the node warns of its end. */
  private boolean warns(Duration age, Duration rest) throws IOException {
    Instant now = Instant.now();
    log.clear();
    keys1.own(old.issue(now.minus(age), now.plus(rest), KeyDirectory.node("n1")));
    assertThat(security1.reload()).isTrue();
    return log.stream().anyMatch(line -> line.startsWith("warn") && line.contains("expires at"));
  }

  @Test
  void warnsInTheLastTenthOfTheLifetimeOfTheCertificate() throws IOException {
    assertThat(warns(Duration.ofHours(20), Duration.ofHours(4))).isFalse();
    assertThat(warns(Duration.ofHours(22), Duration.ofHours(2))).isTrue();
    assertThat(warns(Duration.ofDays(340), Duration.ofDays(25))).isFalse();
    assertThat(warns(Duration.ofDays(352), Duration.ofDays(13))).isTrue();
  }
}
