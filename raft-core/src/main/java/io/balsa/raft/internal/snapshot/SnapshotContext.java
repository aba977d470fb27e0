package io.balsa.raft.internal.snapshot;

import io.balsa.raft.internal.apply.Applier;
import io.balsa.raft.internal.event.Mailbox;
import io.balsa.raft.internal.link.Link;
import io.balsa.raft.internal.monitor.DiskMonitor;
import io.balsa.raft.internal.monitor.EventRecorder;
import io.balsa.raft.internal.settings.NodeSettings;

/**
 * The parts of a node that taking and downloading snapshots need.
 *
 * @param settings the settings of the node
 * @param events logs and keeps the events of the node
 * @param disk finds problems of the disk
 * @param link the connections to the peers
 * @param snapshotRate reads chunks of snapshots for other nodes and clients
 * @param snapshots writes and receives snapshots
 * @param applier captures and restores the state
 */
public record SnapshotContext(
    NodeSettings settings,
    EventRecorder events,
    DiskMonitor disk,
    Link link,
    SnapshotRateLimiter snapshotRate,
    Mailbox<SnapshotWorker.Task> snapshots,
    Applier applier) {}
