/** A key-value store with typed commands. Begin with {@code KeyValueStore}. */
package io.balsa.raft.examples.kv;
