/** The Raft algorithm in a custom loop, without the runtime of Balsa. */
package io.balsa.raft.examples.loop;
