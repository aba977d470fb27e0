package io.balsa.raft.internal.value;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeEvent;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The implementation of {@link NodeEvent}. */
public record NodeEventRecord(
    Instant time,
    Kind kind,
    boolean isProblem,
    long term,
    @Nullable NodeId leader,
    long firstIndex,
    long lastIndex,
    String text)
    implements NodeEvent {}
