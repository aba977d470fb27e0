package io.balsa.raft.transport.netty;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds a port that nothing takes before its use, for the modules that cannot depend on the
 * examples. It lies above their ports, and below those of outgoing connections.
 */
public final class FreePort {
  private static final int END = 32_000;

  /** A UDP socket keeps other test processes away from the TCP port with its number. */
  private static final List<DatagramSocket> RESERVATIONS = new ArrayList<>();

  private static int next = 30_000;

  private FreePort() {}

  public static synchronized int find() throws IOException {
    while (true) {
      int port = next++;
      try {
        RESERVATIONS.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
        new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
        return port;
      } catch (BindException taken) {
        if (next >= END) {
          throw taken;
        }
      }
    }
  }
}
