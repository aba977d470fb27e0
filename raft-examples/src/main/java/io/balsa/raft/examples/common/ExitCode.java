package io.balsa.raft.examples.common;

/** Exit codes of the programs in this package. Picocli returns 2 for invalid arguments. */
public final class ExitCode {
  public static final int OK = 0;
  public static final int FAILED = 1;
  public static final int USAGE = 2;

  /** Node: the data directory belongs to another node, is in use, or is corrupt. */
  public static final int STORAGE = 3;

  /** Node: a port is in use, or the address does not belong to this machine. */
  public static final int BIND_FAILED = 4;

  /**
   * Client: the outcome is unknown. The change may have been executed, or may be executed later.
   */
  static final int UNKNOWN = 5;

  /** Client: the key does not exist, or has another version than expected. */
  public static final int CONFLICT = 6;

  private ExitCode() {}
}
