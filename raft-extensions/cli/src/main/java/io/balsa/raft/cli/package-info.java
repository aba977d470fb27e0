/**
 * The command-line tool {@code balsa}, which shows and administers running clusters. The main class
 * is {@link io.balsa.raft.cli.Balsa}.
 *
 * <p><b>Unstable:</b> the tool is a program, not a library. Any release may change its classes.
 */
package io.balsa.raft.cli;
