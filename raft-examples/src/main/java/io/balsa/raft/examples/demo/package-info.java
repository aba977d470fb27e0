/** Programs that start, kill and check clusters of the examples on one machine. */
package io.balsa.raft.examples.demo;
