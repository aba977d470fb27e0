package io.balsa.raft.examples.demo;

import java.io.IOException;

/** The process of a node exited before it was ready. The message contains its last log line. */
final class NodeFailedException extends IOException {
  private static final long serialVersionUID = 1L;

  private final int exitCode;

  NodeFailedException(String id, int exitCode, String lastLine) {
    super(id + " did not start (exit code " + exitCode + "): " + lastLine);
    this.exitCode = exitCode;
  }

  int exitCode() {
    return exitCode;
  }
}
