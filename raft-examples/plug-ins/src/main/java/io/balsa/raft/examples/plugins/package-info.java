/** An own log on RocksDB and an own network on gRPC. */
package io.balsa.raft.examples.plugins;
