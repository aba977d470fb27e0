/** The thread that applies committed entries to the state machine, and runs queries. */
package io.balsa.raft.internal.apply;
