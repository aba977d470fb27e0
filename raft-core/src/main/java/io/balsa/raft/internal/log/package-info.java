/** The threads that write and read the log, and the cache of recent entries. */
package io.balsa.raft.internal.log;
