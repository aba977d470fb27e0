/** The threads that the groups of a host share, and the departures of its former groups. */
package io.balsa.raft.internal.host;
