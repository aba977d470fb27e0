/**
 * The page "See consensus". {@link io.balsa.raft.examples.lecture.Page} is the only class that the
 * script of the page calls.
 */
package io.balsa.raft.examples.lecture;
