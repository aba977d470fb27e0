/** The events that the threads of a node send to its event loop, and their mailboxes. */
package io.balsa.raft.internal.event;
