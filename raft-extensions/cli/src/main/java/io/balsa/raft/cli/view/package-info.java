/** Reads running nodes and hosts, and combines their reports. */
package io.balsa.raft.cli.view;
