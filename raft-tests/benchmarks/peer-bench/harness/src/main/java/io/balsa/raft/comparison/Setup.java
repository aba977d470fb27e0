package io.balsa.raft.comparison;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The addresses and directories of a cluster.
 *
 * @param ports the TCP port at which the others reach each member
 * @param bindPorts the port on which each member listens; differs if the link is delayed
 * @param directory contains a directory for each member
 * @param groups the number of groups on each port
 */
public record Setup(List<Integer> ports, List<Integer> bindPorts, Path directory, int groups) {
  /** The host of all members. */
  public static final String HOST = "127.0.0.1";

  /** A directory in memory, which is deleted after each run of a library. */
  public static final Path SHARED_MEMORY = Path.of("/dev/shm/raft-comparison");

  /** The election timeout of all libraries. */
  public static final int ELECTION_TIMEOUT_MILLIS = 1_000;

  static List<Integer> freePorts(int members) throws IOException {
    List<ServerSocket> sockets = new ArrayList<>();
    for (int i = 0; i < members; i++) {
      sockets.add(new ServerSocket(0, 1, InetAddress.getByName(HOST)));
    }
    for (ServerSocket socket : sockets) {
      socket.close();
    }
    return sockets.stream().map(ServerSocket::getLocalPort).toList();
  }

  /** Creates the directory of a member. */
  public Path directory(int index) throws IOException {
    return Files.createDirectories(directory.resolve("n" + index));
  }
}
