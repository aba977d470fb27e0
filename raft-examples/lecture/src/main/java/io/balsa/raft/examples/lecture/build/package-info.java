/** Builds the page from its parts. */
package io.balsa.raft.examples.lecture.build;
