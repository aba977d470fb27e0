package io.balsa.raft.transport.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelException;
import java.net.SocketException;
import org.junit.jupiter.api.Test;

class ConnectionErrorsTest {
  /** Netty hides the reason behind the name of a class. */
  @Test
  void tr12_namesTheCauseOfAFailedConnection() {
    Throwable cause = new SocketException("Too many open files");
    Throwable failure = new ChannelException("Unable to create Channel from class X", cause);
    assertThat(ConnectionErrors.describe(failure)).isEqualTo("Too many open files");
  }
}
