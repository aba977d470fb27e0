package io.balsa.raft.examples.demo;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Finds unused ports on the loopback interface. Nothing takes the port of a node while the node is
 * down: the ports are below the range for outgoing connections, and this class returns each of them
 * only once, even if several processes use it.
 */
public final class FreePorts {
  private static final int MIN = 10_000;
  private static final int MAX = 30_000;
  private static final int BLOCK = 20;
  private static final int ATTEMPTS = 1_000;

  /** A UDP socket on its first port reserves a block until the process ends; TCP is unaffected. */
  private static final List<DatagramSocket> RESERVATIONS = new ArrayList<>();

  private FreePorts() {}

  /**
   * Returns consecutive ports.
   *
   * @param count from 1 to 20
   * @return the ports in ascending order
   * @throws IOException if no ports are left
   */
  public static synchronized List<Integer> find(int count) throws IOException {
    if (count < 1 || count > BLOCK) {
      throw new IllegalArgumentException("count must be from 1 to " + BLOCK + ", not " + count);
    }
    for (int i = 0; i < ATTEMPTS; i++) {
      int first = BLOCK * ThreadLocalRandom.current().nextInt(MIN / BLOCK, MAX / BLOCK);
      if (reserve(first, count)) {
        return IntStream.range(first, first + count).boxed().toList();
      }
    }
    throw new IOException("no free ports between " + MIN + " and " + MAX);
  }

  private static boolean reserve(int first, int count) throws IOException {
    try {
      // First: the check below occupies a port for a moment, which could fail its owner's start.
      RESERVATIONS.add(new DatagramSocket(first, InetAddress.getLoopbackAddress()));
    } catch (BindException e) {
      return false;
    }
    for (int port = first; port < first + count; port++) {
      if (!isFree(port)) {
        return false;
      }
    }
    return true;
  }

  static boolean isFree(int port) throws IOException {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (BindException e) {
      return false;
    }
  }
}
