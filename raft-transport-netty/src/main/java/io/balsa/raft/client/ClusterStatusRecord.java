package io.balsa.raft.client;

import io.balsa.raft.model.Member;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The implementation of {@link ClusterStatus}. */
record ClusterStatusRecord(@Nullable Member leader, List<Member> members, int version)
    implements ClusterStatus {}
