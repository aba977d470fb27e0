/**
 * {@link io.balsa.raft.micrometer.RaftMetrics} publishes the metrics of a node, {@link
 * io.balsa.raft.micrometer.HostMetrics} those of a host with many groups.
 */
@NullMarked
package io.balsa.raft.micrometer;

import org.jspecify.annotations.NullMarked;
