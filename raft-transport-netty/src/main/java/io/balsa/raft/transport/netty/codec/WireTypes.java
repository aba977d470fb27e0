package io.balsa.raft.transport.netty.codec;

import io.balsa.raft.core.AdminOperation;
import io.balsa.raft.core.Message;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.value.GroupSummaryRecord;
import io.balsa.raft.internal.value.NodeEventRecord;
import io.balsa.raft.internal.value.NodeMetricsRecord;
import io.balsa.raft.internal.value.NodeStatusRecord;
import io.balsa.raft.status.GroupSummary;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeMetrics;
import io.balsa.raft.status.NodeStatus;
import java.util.List;
import java.util.Map;

/** The records behind the interfaces on the wire. {@code raft.proto} has the same numbers. */
public final class WireTypes {
  /** The records of each sealed interface, with the field numbers 1 to n. New records come last. */
  static final Map<Class<?>, List<Class<?>>> CHOICES =
      Map.of(
          Message.class,
          List.of(
              Message.AppendEntries.class,
              Message.AppendEntriesAccepted.class,
              Message.AppendEntriesRejected.class,
              Message.PreVote.class,
              Message.PreVoteReply.class,
              Message.RequestVote.class,
              Message.RequestVoteReply.class,
              Message.InstallSnapshot.class,
              Message.EarlierAcknowledgement.class,
              Message.TimeoutNow.class,
              Message.ReadIndex.class,
              Message.ReadIndexReply.class),
          Packet.class,
          List.of(
              Packet.Raft.class,
              Packet.Proposals.class,
              Packet.Outcomes.class,
              Packet.Execute.class,
              Packet.ReplicaReport.class,
              Packet.StopAdvice.class,
              Packet.SnapshotRequest.class,
              Packet.SnapshotChunk.class,
              Packet.HostedGroups.class,
              Packet.Quiesce.class,
              Packet.Closing.class),
          AdminOperation.class,
          List.of(
              AdminOperation.ChangeConfiguration.class,
              AdminOperation.TransferLeadership.class,
              AdminOperation.SetVersion.class),
          ClientRequest.class,
          List.of(
              ClientRequest.OpenSession.class,
              ClientRequest.KeepAlive.class,
              ClientRequest.CloseSession.class,
              ClientRequest.Propose.class,
              ClientRequest.Read.class,
              ClientRequest.GetClusterStatus.class,
              ClientRequest.GetNodeStatus.class,
              ClientRequest.Events.class,
              ClientRequest.Execute.class,
              ClientRequest.TakeSnapshot.class,
              ClientRequest.ReadSnapshot.class,
              ClientRequest.LimitSnapshots.class,
              ClientRequest.EndSessions.class,
              ClientRequest.Metrics.class,
              ClientRequest.Groups.class,
              ClientRequest.Command.class,
              ClientRequest.DeleteGroup.class,
              ClientRequest.DiscardReplica.class),
          ClientRequest.Consistency.class,
          List.of(
              ClientRequest.Latest.class,
              ClientRequest.Awaited.class,
              ClientRequest.MaxAge.class,
              ClientRequest.MaxEntries.class,
              ClientRequest.After.class,
              ClientRequest.Leased.class),
          ClientResponse.class,
          List.of(
              ClientResponse.Opened.class,
              ClientResponse.Done.class,
              ClientResponse.Executed.class,
              ClientResponse.Value.class,
              ClientResponse.Status.class,
              ClientResponse.NotLeader.class,
              ClientResponse.Failed.class,
              ClientResponse.Report.class,
              ClientResponse.Events.class,
              ClientResponse.SnapshotTaken.class,
              ClientResponse.SnapshotChunk.class,
              ClientResponse.Received.class,
              ClientResponse.Metrics.class,
              ClientResponse.Groups.class,
              ClientResponse.TooEarly.class));

  private static final Map<Class<?>, Class<?>> RECORDS =
      Map.of(
          NodeStatus.class, NodeStatusRecord.class,
          NodeStatus.Follower.class, NodeStatusRecord.FollowerRecord.class,
          NodeStatus.DownloadProgress.class, NodeStatusRecord.DownloadProgressRecord.class,
          NodeMetrics.class, NodeMetricsRecord.class,
          NodeMetrics.LeaderChanges.class, NodeMetricsRecord.LeaderChangesRecord.class,
          NodeEvent.class, NodeEventRecord.class,
          GroupSummary.class, GroupSummaryRecord.class);

  private WireTypes() {}

  /** Returns the record that implements a value of the API, or else the type itself. */
  public static Class<?> implementation(Class<?> type) {
    return RECORDS.getOrDefault(type, type);
  }
}
