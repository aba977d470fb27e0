/** A replicated counter with an HTTP API and a client. Begin with {@code Counter}. */
package io.balsa.raft.examples.counter;
