/** The simulated time, and the random parameters and faults of a run. */
package io.balsa.raft.testkit.schedule;
