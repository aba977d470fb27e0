/**
 * Simulates whole clusters of production nodes in one thread, driven by a seed.
 *
 * <p>{@link io.balsa.raft.testkit.simulation.Simulation} runs the clusters. A {@link
 * io.balsa.raft.testkit.simulation.Workload} describes a state machine, its clients, and the
 * results that they may see. The other classes named below are internal.
 *
 * <h2>From a seed to a verdict</h2>
 *
 * <p>The seed initializes the random generator from which all parts of a run split their own. The
 * first draw is the {@code RunParameters}: 1 to 7 nodes, their limits, the load, the speed of the
 * network and the disks, and a few kinds of faults. A run with all kinds would rarely have a
 * leader, and one kind would hide another.
 *
 * <p>A {@code SimulatedCluster} then consists of hosts, a network and clients. A {@code
 * SimulatedHost} keeps its disk across crashes, and runs one {@code SimulatedProcess} after the
 * other, which gives a real node its threads and its clock. Each turn of a thread, each message and
 * each fault is an action on one {@code Timeline}. Actions run in the order of their virtual time,
 * so the same seed gives the same run.
 *
 * <p>{@code SeedRun} begins with 20 to 50 virtual seconds in which the {@code FaultInjector}
 * injects the chosen kinds of faults at random times. Then it ends the faults, and requires that
 * the cluster recovers in time. All along, the decisions of the nodes, their writes and the calls
 * of their state machines become {@code Observation}s, which the {@code Invariants} check
 * immediately. At the end, the replicas must be equal, and the history of the clients must be
 * linearizable. The first failure ends the run.
 *
 * <h2>The fault model</h2>
 *
 * <p>A run injects only faults under which the cluster must stay correct, and from which it must
 * recover. So each failure is a bug in the library, the workload or the simulation.
 *
 * <ul>
 *   <li><b>Processes</b> shut down, are killed or lose power, also between two writes or messages,
 *       repeatedly, or all together. A killed process keeps its unsynced writes. After a power
 *       loss, a random part of them remains, as {@link io.balsa.raft.testkit.disk.SimulatedDisk}
 *       describes.
 *   <li><b>Threads</b> pause or run slowly, timers stop, a state machine blocks, and callbacks
 *       throw.
 *   <li><b>Clocks</b> drift by up to 20%, and jump forward. They step back by at most a tenth of
 *       the election timeout, and only if the drift leaves that much of a lease's margin.
 *   <li><b>The network</b> loses, delays and reorders packets, and duplicates Raft messages.
 *       Partitions are complete, partial or one-way. Connections are reset or stay half-open, and a
 *       node of another cluster sends messages.
 *   <li><b>Disks</b> stall, fill up, become read-only, tear writes, and fail to read, write or
 *       fsync.
 *   <li><b>Files</b> suffer flipped bits, misdirected writes and truncation, but only on a minority
 *       of the hosts, and only in runs without membership changes and lost disks. The log is
 *       corrupted only where later writes prove that it was durable, because no node could tell
 *       other corruption from a torn write. A host that refuses its corrupt log stays down.
 *   <li><b>Operators</b> take snapshots, transfer the leadership, change members, upgrade nodes,
 *       and start a process in the wrong directory. They replace a disk with an empty one only if
 *       the other hosts keep a quorum, and the next disk only after that node has rejoined.
 *   <li><b>Scenarios</b> combine faults at the worst moment, such as a partition during a
 *       membership change. Chance alone would need thousands of seeds for that.
 * </ul>
 *
 * <h2>Adding a fault to the test kit</h2>
 *
 * <ol>
 *   <li>Add a constant to {@code Fault}. {@code RunParameters} then draws it for some seeds. If the
 *       cluster cannot survive it together with another kind, exclude that combination there.
 *   <li>Inject it in the class to which {@code FaultInjector.apply} passes its category. Use only
 *       the random generator of that class and the time of the {@code Timeline}, and let a lasting
 *       fault end with the other faults.
 *   <li>Run {@code campaign.sh}, whose summary counts the injected faults of each kind.
 *   <li>Run {@code mutants.sh}. A new constant changes the faults of existing seeds, so the script
 *       may have to find new seeds for the known bugs.
 * </ol>
 */
@NullMarked
package io.balsa.raft.testkit.simulation;

import org.jspecify.annotations.NullMarked;
