/**
 * The nodes of {@link io.balsa.raft.core.Raft}, the production algorithm, as a protocol of the
 * page.
 */
package io.balsa.raft.examples.lecture.raft;
