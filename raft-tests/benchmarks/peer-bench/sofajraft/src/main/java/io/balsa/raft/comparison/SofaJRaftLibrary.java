package io.balsa.raft.comparison;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * SOFAJRaft with RocksDB. One setting differs from the defaults: it also syncs the term and the
 * vote. Many groups also have the settings that its authors recommend: shared timers, and an
 * executor with a queue. The default executor rejects tasks, which then block their groups (<a
 * href="https://github.com/sofastack/sofa-jraft/pull/1272">#1272</a>).
 *
 * <p>Tuning: batches have up to 512 requests instead of 32, and RocksDB collects no statistics.
 */
public final class SofaJRaftLibrary implements RaftLibrary {
  private static final ThreadPoolExecutor EXECUTOR =
      new ThreadPoolExecutor(16, 16, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>());

  /** The groups of this process that have the executor. */
  private static final Set<String> WITH_EXECUTOR = ConcurrentHashMap.newKeySet();

  private static final class Response extends CompletableFuture<Long> implements Closure {
    private long result;

    @Override
    public void run(Status status) {
      if (status.isOk()) {
        complete(result);
      } else {
        completeExceptionally(new IOException(status.toString()));
      }
    }
  }

  private static final class Sum extends StateMachineAdapter {
    private volatile long sum;

    @Override
    public void onApply(Iterator commands) {
      while (commands.hasNext()) {
        sum += commands.getData().remaining();
        if (commands.done() instanceof Response response) {
          response.result = sum;
          response.run(Status.OK());
        }
        commands.next();
      }
    }
  }

  private record SofaMember(RaftGroupService service, RpcServer server, Sum stateMachine)
      implements Member {
    private Node node() {
      return service.getRaftNode();
    }

    @Override
    public boolean isLeader() {
      return node().isLeader(false);
    }

    @Override
    public CompletableFuture<?> propose(byte[] command) {
      Response response = new Response();
      node().apply(new Task(ByteBuffer.wrap(command), response));
      return response;
    }

    @Override
    public CompletableFuture<?> read() {
      Response response = new Response();
      node()
          .readIndex(
              new byte[0],
              new ReadIndexClosure() {
                @Override
                public void run(Status status, long index, byte[] context) {
                  response.result = stateMachine.sum;
                  response.run(status);
                }
              });
      return response;
    }

    /** Closes the connections first. Otherwise the leader would transfer its leadership. */
    @Override
    public void kill() {
      server.shutdown();
      ((NodeImpl) node()).getRpcService().shutdown();
      service.shutdown();
    }
  }

  @Override
  public Member start(Setup setup, int index) throws IOException {
    return startGroups(setup, index).get(0);
  }

  @Override
  public List<Member> startGroups(Setup setup, int index) throws IOException {
    Endpoint own = new Endpoint(Setup.HOST, setup.ports().get(index));
    RpcServer server = RaftRpcServerFactory.createAndStartRaftRpcServer(own);
    List<Member> members = new ArrayList<>();
    for (int i = 0; i < setup.groups(); i++) {
      members.add(start(setup, index, "group" + i, server));
    }
    return members;
  }

  private static Member start(Setup setup, int index, String group, RpcServer server)
      throws IOException {
    boolean isOneOfMany = setup.groups() > 1;
    if (isOneOfMany && WITH_EXECUTOR.add(group)) {
      ThreadPoolsFactory.registerThreadPool(group, EXECUTOR);
    }
    List<PeerId> peers = setup.ports().stream().map(port -> new PeerId(Setup.HOST, port)).toList();
    RaftOptions raftOptions = new RaftOptions();
    raftOptions.setSyncMeta(true);
    if (RaftLibrary.isTuned()) {
      raftOptions.setApplyBatch(512);
      raftOptions.setOpenStatistics(false);
    }
    Path directory = Files.createDirectories(setup.directory(index).resolve(group));
    Sum stateMachine = new Sum();
    NodeOptions options = new NodeOptions();
    options.setRaftOptions(raftOptions);
    options.setFsm(stateMachine);
    options.setInitialConf(new Configuration(peers));
    options.setElectionTimeoutMs(Setup.ELECTION_TIMEOUT_MILLIS);
    options.setSharedTimerPool(isOneOfMany);
    options.setSharedElectionTimer(isOneOfMany);
    options.setSharedVoteTimer(isOneOfMany);
    options.setSharedStepDownTimer(isOneOfMany);
    options.setSharedSnapshotTimer(isOneOfMany);
    options.setLogUri(directory.resolve("log").toString());
    options.setRaftMetaUri(directory.resolve("meta").toString());
    RaftGroupService service = new RaftGroupService(group, peers.get(index), options, server, true);
    service.start(false);
    return new SofaMember(service, server, stateMachine);
  }
}
