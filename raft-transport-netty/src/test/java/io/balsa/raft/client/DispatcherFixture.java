package io.balsa.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.internal.clientsession.RequestLimits;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.internal.support.Deadlines;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.transport.netty.TestNode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.random.RandomGenerator;

/** A client with a simulated clock and network, for tests of its {@link RequestDispatcher}. */
abstract class DispatcherFixture {
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  record Sent(long id, ClientRequest request) {}

  /** Records the requests of the client; the test plays the network. */
  final class TestConnector implements LeaderConnection.Connector {
    final List<String> connects = new ArrayList<>();
    final Deque<Sent> sent = new ArrayDeque<>();
    ResponseReceiver client;
    int disconnects;
    boolean hasMemory = true;
    int capacity = Integer.MAX_VALUE;

    @Override
    public void connect(String address, ResponseReceiver receiver) {
      connects.add(address);
      client = receiver;
    }

    private void checkMemory() {
      if (!hasMemory) {
        throw new OutOfMemoryError("test");
      }
    }

    @Override
    public boolean isWritable() {
      return sent.size() < capacity;
    }

    @Override
    public void send(long id, ClientRequest request) {
      checkIsAlive();
      sent.add(new Sent(id, request));
      checkMemory();
    }

    @Override
    public void disconnect() {
      checkIsAlive();
      disconnects++;
    }

    private void checkIsAlive() {
      if (hasEnded) {
        throw new RejectedExecutionException("the thread of the connection has ended");
      }
    }

    String last() {
      return connects.get(connects.size() - 1);
    }
  }

  /** Runs all tasks on the thread of the test, one after the other. */
  final class TestThread implements ClientThread {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private boolean isRunning;
    Runnable tick;
    Runnable nextTick;
    boolean hasTimers = true;
    Runnable end;

    @Override
    public boolean execute(Runnable task) {
      tasks.add(task);
      if (!isRunning) {
        isRunning = true;
        while (!tasks.isEmpty()) {
          run(tasks.remove());
        }
        isRunning = false;
      }
      return true;
    }

    /** After an error, the thread continues. */
    private void run(Runnable task) {
      try {
        task.run();
      } catch (OutOfMemoryError e) {
        errors++;
      } catch (RejectedExecutionException e) {
        assertThat(hasTimers).as("%s", e).isFalse();
      }
    }

    @Override
    public void call(Runnable task) {
      execute(task);
    }

    @Override
    public void schedule(Runnable task, Duration delay) {
      if (!hasTimers) {
        throw new RejectedExecutionException("the thread ends");
      }
      nextTick = task;
    }

    @Override
    public void repeat(Runnable task, Duration period) {
      tick = task;
    }

    @Override
    public void whenEnded(Runnable task) {
      end = task;
    }

    @Override
    public void warn(String format, String problem) {
      warnings.add(problem);
    }

    @Override
    public String failure() {
      return "no memory";
    }

    @Override
    public Executor callbacks() {
      return Runnable::run;
    }

    @Override
    public RandomGenerator random() {
      return random;
    }

    @Override
    public LeaderConnection.Connector connector(String group) {
      return connector;
    }

    @Override
    public void close() {}
  }

  long now = Long.MAX_VALUE - 1_000_000_000L; // clocks may overflow
  private final Random random = new Random(1);
  boolean hasEnded;
  boolean hasMemoryInThread = true;
  int errors;
  final TestConnector connector = new TestConnector();
  final TestThread thread = new TestThread();
  final RaftClient client = client(false, "a:1", "b:1", "c:1");
  final List<String> warnings = new ArrayList<>();
  final List<Object> results = new ArrayList<>();

  RaftClient client(boolean acceptsFollowers, String... addresses) {
    Deadlines clock = new Deadlines(this::nanoTime, TIMEOUT);
    ClientGroups groups =
        new ClientGroups(
            List.of(addresses),
            acceptsFollowers,
            Duration.ofSeconds(60),
            clock,
            new RequestLimits(1 << 20, 1 << 20, ClientRequest.Propose.PART_BYTES),
            thread,
            new HashMap<>());
    return new RaftClient(groups, groups.group("default"), clock);
  }

  private long nanoTime() {
    if (thread.isRunning && !hasMemoryInThread) {
      throw new OutOfMemoryError("test");
    }
    return now;
  }

  void add(CompletableFuture<byte[]> result) {
    result.whenComplete((value, failure) -> results.add(failure == null ? value : failure));
  }

  void propose() {
    add(client.propose(new byte[] {1}));
  }

  void read(Duration timeout) {
    add(client.withTimeout(timeout).read(new byte[] {1}));
  }

  void readWhen() {
    add(client.withTimeout(Duration.ofMinutes(1)).readWhen("topic", new byte[] {1}));
  }

  void advance(Duration time) {
    now += time.toNanos();
    thread.execute(thread.tick);
  }

  /** Also lets leader a respond to the probe that precedes a request after a pause. */
  void advanceAtLeader(Duration time) {
    advance(time);
    Sent first = connector.sent.peek();
    if (first != null && first.request() instanceof ClientRequest.GetClusterStatus) {
      respond(status("a", "a"));
    }
  }

  static ClientResponse.Status status(String node, String leader) {
    return status(node, leader, 1, "a", "b", "c");
  }

  static ClientResponse.Status status(String node, String leader, long index, String... members) {
    List<Member> list = new ArrayList<>();
    for (String member : members) {
      list.add(new Member(new NodeId(member), member + ":1"));
    }
    return new ClientResponse.Status(
        new NodeId(node),
        leader == null ? null : new NodeId(leader),
        1,
        index,
        Configurations.withClusterId(Configuration.of(list), TestNode.CLUSTER));
  }

  void respond(ClientResponse response) {
    connector.client.onResponse(connector.sent.remove().id(), response);
  }

  /** Completes the connection attempt; the node reports this leader. */
  void connect(String leader) {
    String node = connector.last().substring(0, 1);
    connector.client.onConnected();
    respond(status(node, leader));
  }

  /** Opens a session with leader a, and sends one command. */
  void openSessionAndPropose() {
    propose();
    connect("a");
    respond(new ClientResponse.Opened(7));
    assertThat(connector.sent).hasSize(1);
  }

  static ClientResponse.Failed failed(Failure problem) {
    return new ClientResponse.Failed(problem, "test");
  }

  /** Connects to a node that names this leader, until the dispatcher connects elsewhere. */
  void leaveNodeThatNames(String leader) {
    String node = connector.last().substring(0, 1);
    int before = connector.connects.size();
    connector.sent.clear();
    connector.client.onConnected();
    while (connector.connects.size() == before && results.isEmpty()) {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      if (connector.sent.isEmpty()) {
        advance(LeaderConnection.ELECTION_POLL);
      } else {
        respond(status(node, leader));
      }
    }
  }
}
