/** The write-ahead log that all groups of a process share, and its data directory. */
package io.balsa.raft.storage.wal;
