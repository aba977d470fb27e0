/** Text, JSON and exit codes. */
package io.balsa.raft.cli.output;
