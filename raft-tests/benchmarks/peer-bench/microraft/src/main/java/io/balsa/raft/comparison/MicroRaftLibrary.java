package io.balsa.raft.comparison;

import io.microraft.Ordered;
import io.microraft.QueryPolicy;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.statemachine.StateMachine;
import io.microraft.store.sqlite.RaftSqliteStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * MicroRaft with SQLite. It detects the failure of a leader after 2 s at the earliest.
 *
 * <p>It takes snapshots at the default interval. With a tenth of them, it lost its leader.
 */
public final class MicroRaftLibrary implements RaftLibrary {
  private static final class Sum implements StateMachine {
    private long sum;

    @Override
    public Object runOperation(long commitIndex, Object operation) {
      if (operation instanceof byte[] command) {
        sum += command.length;
      }
      return sum;
    }

    @Override
    public void takeSnapshot(long commitIndex, Consumer<Object> chunks) {
      chunks.accept(ByteBuffer.allocate(Long.BYTES).putLong(sum).array());
    }

    @Override
    public void installSnapshot(long commitIndex, List<Object> chunks) {
      sum = ByteBuffer.wrap((byte[]) chunks.get(0)).getLong();
    }

    @Override
    public Object getNewTermOperation() {
      return MicroRaftCodec.NEW_TERM;
    }
  }

  private record MicroRaftMember(RaftNode node, MicroRaftTransport transport) implements Member {
    @Override
    public boolean isLeader() {
      return node.getLocalEndpoint().equals(node.getTerm().getLeaderEndpoint());
    }

    @Override
    public CompletableFuture<?> propose(byte[] command) {
      return node.<Long>replicate(command).thenApply(Ordered::getResult);
    }

    @Override
    public CompletableFuture<?> read() {
      return node.<Long>query(
              new byte[0], QueryPolicy.LINEARIZABLE, Optional.empty(), Optional.empty())
          .thenApply(Ordered::getResult);
    }

    @Override
    public void kill() throws Exception {
      transport.close();
      node.terminate().get(10, TimeUnit.SECONDS);
    }
  }

  @Override
  public Member start(Setup setup, int index) throws IOException {
    List<RaftEndpoint> members =
        IntStream.range(0, setup.ports().size())
            .<RaftEndpoint>mapToObj(MicroRaftCodec.Endpoint::new)
            .toList();
    MicroRaftTransport transport = new MicroRaftTransport(setup, index);
    RaftNode node =
        RaftNode.newBuilder()
            .setGroupId(MicroRaftCodec.GROUP)
            .setLocalEndpoint(members.get(index))
            .setInitialGroupMembers(members)
            .setConfig(
                RaftConfig.newBuilder()
                    .setLeaderElectionTimeoutMillis(Setup.ELECTION_TIMEOUT_MILLIS)
                    .setLeaderHeartbeatPeriodSecs(1)
                    .setLeaderHeartbeatTimeoutSecs(2)
                    .build())
            .setTransport(transport)
            .setStore(
                RaftSqliteStore.create(
                    setup.directory(index).resolve("raft.db").toFile(),
                    MicroRaftCodec.FACTORY,
                    new MicroRaftSerializer()))
            .setModelFactory(MicroRaftCodec.FACTORY)
            .setStateMachine(new Sum())
            .build();
    transport.accept(node::handle);
    node.start();
    return new MicroRaftMember(node, transport);
  }
}
