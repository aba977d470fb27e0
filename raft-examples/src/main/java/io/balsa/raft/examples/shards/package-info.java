/** A key-value store in many Raft groups (Multi-Raft). */
package io.balsa.raft.examples.shards;
