/** A custom log on RocksDB and a custom network on gRPC. */
package io.balsa.raft.examples.plugins;
