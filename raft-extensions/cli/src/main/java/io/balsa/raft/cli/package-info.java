/**
 * The command-line tool {@code balsa}, which shows and administers running clusters. The main class
 * is {@link io.balsa.raft.cli.Balsa}.
 */
package io.balsa.raft.cli;
