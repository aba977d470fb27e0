package io.balsa.raft.internal.replicas;

import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.apply.ReplicaView;
import io.balsa.raft.internal.apply.ReplicatedStateMachine;
import io.balsa.raft.internal.protocol.Packet.Checkpoint;
import io.balsa.raft.internal.support.LogFormat;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Appends checkpoints as long as there are new commands. A <i>checkpoint</i> is not a snapshot, but
 * an entry at which each replica computes hashes: the digest of its state, and hashes of the
 * results and of the rejected commands since the previous checkpoint.
 *
 * <p>Each contains the digest and the hash of rejections that a majority of the voters has reported
 * for the previous one, so that every replica can compare its own. Without a digest, it also
 * contains the hash of the contents of their results.
 */
public final class CheckpointWriter {
  /** The number of report periods after which a checkpoint without a majority is skipped. */
  private static final int MAX_PERIODS = 10;

  /** The number of report periods for which different results wait for a further report. */
  private static final int TIE_PERIODS = 4;

  private final ReplicaView state;
  private final Reports reports;

  /** The report periods for which the latest checkpoint has been without a majority. */
  private int periodsWaited;

  public CheckpointWriter(ReplicaView state, Reports reports) {
    this.state = state;
    this.reports = reports;
  }

  /** Appends a checkpoint if there are new commands, or hashes of the majority to publish. */
  public void appendIfDue(OwnEntries log) {
    if (!log.mayAppend()) {
      return;
    }
    Checkpoint latest = state.latestCheckpoint();
    if (state.lastCallIndex() <= latest.after()) {
      return; // there were no commands
    }
    Configuration voters = log.raft.configuration();
    Map<NodeId, Long> rejections = hashes(voters, latest, Checkpoint::rejections);
    Long agreedRejections = majority(voters, rejections);
    Long agreedDigest = majority(voters, hashes(voters, latest, Checkpoint::digest));
    long digest = Objects.requireNonNullElse(agreedDigest, Checkpoint.UNKNOWN);
    if (latest.index() > 0 && (agreedRejections == null || agreedDigest == null)) {
      // The next checkpoint compares the digests again, but not these rejections.
      boolean needsMajority =
          agreedRejections == null && digest == Checkpoint.UNKNOWN && disagree(rejections);
      if (++periodsWaited < MAX_PERIODS
          || needsMajority
          || state.lastCallIndex() <= latest.index()) {
        return;
      }
    }
    Map<NodeId, Long> contents =
        state.format() < LogFormat.SECOND ? Map.of() : hashes(voters, latest, Checkpoint::contents);
    Long agreedContents = majority(voters, contents);
    if (agreedContents == null
        && disagree(contents)
        && contents.size() < voters.voters().size()
        && ++periodsWaited < TIE_PERIODS) {
      return; // a missing report can decide
    }
    byte[] data =
        ReplicatedStateMachine.checkpoint(
            latest.index(),
            digest,
            Objects.requireNonNullElse(agreedRejections, Checkpoint.UNKNOWN),
            Objects.requireNonNullElse(agreedContents, Checkpoint.UNKNOWN));
    if (log.append(EntryType.CHECKPOINT, data)) {
      periodsWaited = 0;
    }
  }

  /** Returns one kind of hash, for each voter that has reported the given checkpoint. */
  private Map<NodeId, Long> hashes(
      Configuration voters, Checkpoint at, ToLongFunction<Checkpoint> hash) {
    Map<NodeId, Long> hashes = new TreeMap<>();
    reports
        .all()
        .forEach((id, report) -> {
          if (voters.isVoter(id) && report.checkpoint().index() == at.index()) {
            hashes.put(id, hash.applyAsLong(report.checkpoint()));
          }
        });
    return hashes;
  }

  /** Returns the hash that a quorum has reported, or null. */
  private static @Nullable Long majority(Configuration voters, Map<NodeId, Long> hashes) {
    return hashes.values().stream()
        .filter(hash -> voters.hasQuorum(id -> hash.equals(hashes.get(id))))
        .findAny()
        .orElse(null);
  }

  private static boolean disagree(Map<NodeId, Long> hashes) {
    return hashes.values().stream().filter(hash -> hash != Checkpoint.UNKNOWN).distinct().count()
        > 1;
  }
}
