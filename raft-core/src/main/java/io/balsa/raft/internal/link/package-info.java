/** The connections of a process, and the identities of the nodes that share them. */
package io.balsa.raft.internal.link;
