/** Benchmarks of the library. */
package io.balsa.raft.benchmarks;
