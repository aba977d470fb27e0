/** The Raft algorithm in an own loop, without the runtime of Balsa. */
package io.balsa.raft.examples.loop;
