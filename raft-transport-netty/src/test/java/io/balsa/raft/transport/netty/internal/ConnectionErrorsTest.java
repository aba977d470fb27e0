package io.balsa.raft.transport.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.raft.transport.netty.KeyDirectory;
import io.balsa.raft.transport.netty.SecureNodes;
import io.balsa.raft.transport.netty.certificates.Authority;
import io.netty.channel.ChannelException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class ConnectionErrorsTest {
  private final Map<SSLEngine, ByteBuffer> unread = new HashMap<>();

  /** Netty hides the reason behind the name of a class. */
  @Test
  void tr12_namesTheCauseOfAFailedConnection() {
    Throwable cause = new SocketException("Too many open files");
    Throwable failure = new ChannelException("Unable to create Channel from class X", cause);
    assertThat(ConnectionErrors.describe(failure)).isEqualTo("Too many open files");
  }

  /** The JDK tells this failure from others only by its text. */
  @Test
  void cancelledHandshakeIsADisconnect() throws Exception {
    SSLEngine client = client();
    SSLEngine server = server();
    exchange(client, server);
    client.closeOutbound(); // before it has read the response
    assertThatExceptionOfType(SSLException.class)
        .isThrownBy(() -> exchange(client, server))
        .matches(ConnectionErrors::isDisconnect, "is a disconnect");
  }

  @Test
  void explainsAMissingCertificateOnBothSides() throws Exception {
    SSLEngine client = client();
    SSLEngine server = server();
    exchange(client, server);
    exchange(server, client);
    SSLException missing = catchThrowableOfType(SSLException.class, () -> exchange(client, server));
    assertThat(ConnectionErrors.describe(missing)).contains("the other side has no certificate");
    assertThat(ConnectionErrors.isDisconnect(missing)).isFalse();
    SSLException refused = catchThrowableOfType(SSLException.class, () -> exchange(server, client));
    assertThat(ConnectionErrors.describe(refused)).contains("refused the certificate");
  }

  /** Has no certificate of an authority that the server asks for, and so sends none. */
  private static SSLEngine client() throws IOException {
    Authority.Issued own = new Authority("another authority").issue(KeyDirectory.client("ann"));
    SSLEngine engine =
        SecureNodes.context(KeyDirectory.of(SecureNodes.AUTHORITY, own)).createSSLEngine();
    engine.setUseClientMode(true);
    return engine;
  }

  private static SSLEngine server() throws IOException {
    KeyDirectory keys = KeyDirectory.of(SecureNodes.AUTHORITY, KeyDirectory.node("n1"));
    SSLEngine engine = SecureNodes.context(keys).createSSLEngine();
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    return engine;
  }

  /** Lets the receiver process all that the sender has written so far. */
  private void exchange(SSLEngine sender, SSLEngine receiver) throws SSLException {
    write(sender);
    ByteBuffer bytes = unread.remove(sender).flip();
    while (bytes.hasRemaining()) {
      receiver.unwrap(bytes, ByteBuffer.allocate(1 << 16));
      write(receiver);
    }
  }

  private void write(SSLEngine engine) throws SSLException {
    ByteBuffer bytes = unread.computeIfAbsent(engine, _ -> ByteBuffer.allocate(1 << 16));
    do {
      Runnable task = engine.getDelegatedTask();
      if (task != null) {
        task.run();
      }
    } while (engine.wrap(ByteBuffer.allocate(0), bytes).bytesProduced() > 0);
  }
}
