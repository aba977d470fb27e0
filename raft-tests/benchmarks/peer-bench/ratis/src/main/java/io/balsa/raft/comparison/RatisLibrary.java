package io.balsa.raft.comparison;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.netty.NettyConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.TimeDuration;

/**
 * Apache Ratis with Netty. Two settings differ from the defaults: reads are linearizable, and the
 * cache of responses keeps them for 10 s instead of 60 s, because all members share one heap.
 *
 * <p>Tuning: the log does not contain each commit index, as in Apache Ozone. An fsync covers up to
 * 4,096 entries instead of 128, and the leader does not wait 1 ms between two messages.
 *
 * <p>With many groups, the election timeout is five times as long, because leaders lose their
 * leadership under load otherwise.
 */
public final class RatisLibrary implements RaftLibrary {

  private static final class Sum extends BaseStateMachine {
    private volatile long sum;

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
      var entry = transaction.getLogEntry();
      sum += entry.getStateMachineLogEntry().getLogData().size();
      updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
      return query(Message.EMPTY);
    }

    @Override
    public CompletableFuture<Message> query(Message request) {
      byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(sum).array();
      return CompletableFuture.completedFuture(message(bytes));
    }
  }

  private static Message message(byte[] bytes) {
    return Message.valueOf(UnsafeByteOperations.unsafeWrap(bytes));
  }

  private static final class RatisMember implements Member {
    private final RaftServer server;
    private final RaftGroupId group;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();

    /** Calls whose responses the leader can remove from its cache. */
    private final ConcurrentLinkedQueue<Long> completed = new ConcurrentLinkedQueue<>();

    RatisMember(RaftServer server, RaftGroupId group) {
      this.server = server;
      this.group = group;
    }

    @Override
    public boolean isLeader() {
      try {
        return server.getDivision(group).getInfo().isLeaderReady();
      } catch (IOException e) {
        return false;
      }
    }

    @Override
    public CompletableFuture<?> propose(byte[] command) {
      long callId = callIds.incrementAndGet();
      List<Long> removable = new ArrayList<>();
      for (Long id = completed.poll(); id != null; id = completed.poll()) {
        removable.add(id);
      }
      return send(request(callId, RaftClientRequest.writeRequestType(), message(command))
              .setRepliedCallIds(removable))
          .whenComplete((response, problem) -> completed.add(callId));
    }

    @Override
    public CompletableFuture<?> read() {
      return send(
          request(callIds.incrementAndGet(), RaftClientRequest.readRequestType(), Message.EMPTY));
    }

    private RaftClientRequest.Builder request(
        long callId, RaftClientRequest.Type type, Message message) {
      return RaftClientRequest.newBuilder()
          .setClientId(client)
          .setServerId(server.getId())
          .setGroupId(group)
          .setCallId(callId)
          .setType(type)
          .setMessage(message);
    }

    private CompletableFuture<byte[]> send(RaftClientRequest.Builder request) {
      try {
        return server.submitClientRequestAsync(request.build()).thenApply(RatisMember::result);
      } catch (IOException e) {
        return CompletableFuture.failedFuture(e);
      }
    }

    private static byte[] result(RaftClientReply reply) {
      if (!reply.isSuccess()) {
        throw new IllegalStateException(reply.getException());
      }
      return reply.getMessage().getContent().toByteArray();
    }

    @Override
    public void kill() throws IOException {
      server.close();
    }
  }

  /** If nothing was written since the last read, the leader does not ask a quorum again. */
  @Override
  public boolean hasQuorumReads() {
    return false;
  }

  private static RaftGroupId group(int number) {
    return RaftGroupId.valueOf(new UUID(0, number + 1));
  }

  @Override
  public Member start(Setup setup, int index) throws IOException {
    return startGroups(setup, index).get(0);
  }

  @Override
  public List<Member> startGroups(Setup setup, int index) throws IOException {
    List<RaftPeer> peers =
        IntStream.range(0, setup.ports().size())
            .mapToObj(i ->
                RaftPeer.newBuilder()
                    .setId("n" + i)
                    .setAddress(Setup.HOST + ":" + setup.ports().get(i))
                    .build())
            .toList();
    RaftProperties properties = new RaftProperties();
    properties.set("raft.rpc.type", "NETTY");
    NettyConfigKeys.Server.setPort(properties, setup.ports().get(index));
    RaftServerConfigKeys.setStorageDir(properties, List.of(setup.directory(index).toFile()));
    int timeout = (setup.groups() > 1 ? 5 : 1) * Setup.ELECTION_TIMEOUT_MILLIS;
    RaftServerConfigKeys.Rpc.setTimeoutMin(
        properties, TimeDuration.valueOf(timeout, TimeUnit.MILLISECONDS));
    RaftServerConfigKeys.Rpc.setTimeoutMax(
        properties, TimeDuration.valueOf(2 * timeout, TimeUnit.MILLISECONDS));
    RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
    RaftServerConfigKeys.RetryCache.setExpiryTime(
        properties, TimeDuration.valueOf(10, TimeUnit.SECONDS));
    if (RaftLibrary.isTuned()) {
      RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
      RaftServerConfigKeys.Log.setForceSyncNum(properties, 4096);
      RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
    }
    RaftServer server =
        RaftServer.newBuilder()
            .setServerId(peers.get(index).getId())
            .setGroup(RaftGroup.valueOf(group(0), peers))
            .setProperties(properties)
            .setStateMachineRegistry(group -> new Sum())
            .build();
    server.start();
    List<Member> members = new ArrayList<>();
    for (int i = 0; i < setup.groups(); i++) {
      if (i > 0) {
        RaftGroup group = RaftGroup.valueOf(group(i), peers);
        server.groupManagement(
            GroupManagementRequest.newAdd(ClientId.randomId(), server.getId(), i, group));
      }
      members.add(new RatisMember(server, group(i)));
    }
    return members;
  }
}
