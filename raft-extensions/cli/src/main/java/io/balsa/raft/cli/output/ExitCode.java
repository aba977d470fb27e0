package io.balsa.raft.cli.output;

/** The exit codes of all commands. */
public final class ExitCode {
  public static final int OK = 0;

  /** The cluster has a problem, or the node cannot be stopped. */
  public static final int NO = 1;

  /** The arguments are invalid. */
  public static final int USAGE = 2;

  /** Nothing was changed: no node can be reached, none accepts the request, or it is refused. */
  public static final int NOT_EXECUTED = 3;

  /** The change may have been executed, or may be executed later. */
  public static final int UNKNOWN = 4;

  private ExitCode() {}
}
