/**
 * Explains problems of a cluster with the events of all its nodes.
 *
 * <p>The clocks of the nodes may differ. So events of several nodes are joined by their terms and
 * indexes. Times of different nodes are compared only to list the problems around a slow request.
 */
package io.balsa.raft.cli.explain;
