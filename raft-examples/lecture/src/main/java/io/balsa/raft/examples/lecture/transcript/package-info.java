/**
 * Transcripts of tests as runs of the page. A transcript has only the decisions and messages of the
 * nodes, so the package derives the state of each node from them.
 */
package io.balsa.raft.examples.lecture.transcript;
