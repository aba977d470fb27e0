package io.balsa.raft.client;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.testkit.schedule.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Consumer;

/** Nodes as their clients see them, in virtual time. A test decides their roles and addresses. */
final class ScriptedCluster implements SimulatedClient.World {
  /** An address that leads each new connection to any node that works. */
  static final String BALANCER = "balancer:1";

  private static final Duration LATENCY = Duration.ofMillis(1);

  /** The treatment of packets. A silent link delivers them after its repair, like TCP. */
  enum Link {
    WORKS,
    SILENT,
    REFUSES
  }

  /** A place in the cluster. Its forwarded port also leads to a moved node, or to a successor. */
  static final class Node {
    private final String port;
    private Member member;
    private String listensAt;
    private Link link = Link.WORKS;

    private Node(String port, Member member) {
      this.port = port;
      this.member = member;
      listensAt = member.address();
    }
  }

  final List<Node> nodes = new ArrayList<>();
  private final Timeline timeline = new Timeline();
  private final SplittableRandom random;
  private final boolean isForwarded;
  private final long clockStart;

  /** The addresses that are silent, and do not refuse, while clients reach no node there. */
  private final Set<String> silent = new HashSet<>();

  /** The packets and requests that wait for a change of the cluster. */
  private final List<Runnable> waiting = new ArrayList<>();

  private Configuration configuration;
  private long configurationIndex;
  private Node leader;
  private boolean hasFailedLeader;
  private int names;
  private int attempts;

  ScriptedCluster(SplittableRandom random, int size, boolean isForwarded) {
    this.random = random;
    this.isForwarded = isForwarded;
    clockStart = random.nextLong();
    for (int i = 0; i < size; i++) {
      nodes.add(new Node("gateway:" + (i + 1), new Member(newId(), newAddress())));
    }
    configure();
    leader = anyFollower();
  }

  private NodeId newId() {
    return new NodeId("n" + ++names);
  }

  private String newAddress() {
    String address = "host" + ++names + ":1";
    if (random.nextInt(4) > 0) {
      silent.add(address);
    }
    return address;
  }

  private void configure() {
    List<Member> members = nodes.stream().map(node -> node.member).toList();
    configuration = Configurations.withClusterId(Configuration.of(members), new UUID(1, 2));
    configurationIndex++;
  }

  /** Returns the addresses at which clients reach the nodes now. */
  List<String> addresses() {
    return nodes.stream().map(node -> isForwarded ? node.port : node.listensAt).toList();
  }

  /** Returns the number of attempts to connect. */
  int attempts() {
    return attempts;
  }

  Node leader() {
    return leader;
  }

  Node anyFollower() {
    List<Node> followers = nodes.stream().filter(node -> node != leader).toList();
    return followers.get(random.nextInt(followers.size()));
  }

  // ---- the script

  void run(Duration time) {
    timeline.runUntil(timeline.now() + time.toNanos());
  }

  void setLink(Node node, Link link) {
    node.link = link;
    resume();
  }

  void silenceOwnAddresses() {
    nodes.forEach(node -> silent.add(node.member.address()));
  }

  /** Makes a node the leader, or none for null. */
  void elect(Node node) {
    leader = node;
    hasFailedLeader = false;
    resume();
  }

  /** Silences the leader. The others name it for 1 to 2 s, and then elect a successor. */
  void failLeader() {
    Node successor = anyFollower();
    leader.link = Link.SILENT;
    hasFailedLeader = true;
    Duration timeout = Duration.ofMillis(random.nextInt(1000, 2000));
    after(timeout, () -> leader = null);
    after(timeout.plusMillis(random.nextInt(5, 1000)), () -> elect(successor));
  }

  /** Changes only the configuration. The node keeps its old address until its restart. */
  void changeAddress(Node node) {
    node.member = new Member(node.member.id(), newAddress());
    configure();
  }

  void restart(Node node) {
    node.listensAt = node.member.address();
    resume();
  }

  void replace(Node node) {
    node.member = new Member(newId(), newAddress());
    configure();
    restart(node);
  }

  private void resume() {
    List<Runnable> due = List.copyOf(waiting);
    waiting.clear();
    due.forEach(Runnable::run);
  }

  // ---- the view of a client

  @Override
  public long now() {
    return clockStart + timeline.now();
  }

  @Override
  public void after(Duration delay, Runnable task) {
    timeline.after(delay.toNanos(), task);
  }

  @Override
  public SimulatedClient.Connection connect(
      String address, Runnable connected, Consumer<String> disconnected) {
    attempts++;
    var connection = new Connection(address, nodeAt(address), disconnected);
    after(LATENCY, () -> connection.deliver(connected));
    return connection;
  }

  private Node nodeAt(String address) {
    if (address.equals(BALANCER)) {
      List<Node> working = nodes.stream().filter(node -> node.link == Link.WORKS).toList();
      return working.get(random.nextInt(working.size()));
    }
    int place = addresses().indexOf(address);
    return place < 0 ? null : nodes.get(place);
  }

  private final class Connection implements SimulatedClient.Connection {
    private final String address;
    private final Node node;
    private final String target;
    private final Consumer<String> disconnected;
    private boolean isClosed;

    Connection(String address, Node node, Consumer<String> disconnected) {
      this.address = address;
      this.node = node;
      this.disconnected = disconnected;
      target = node == null ? null : node.listensAt;
    }

    private Link link() {
      if (node != null && node.listensAt.equals(target)) {
        return node.link;
      }
      return silent.contains(address) ? Link.SILENT : Link.REFUSES;
    }

    void deliver(Runnable packet) {
      if (isClosed) {
        return;
      }
      switch (link()) {
        case WORKS -> packet.run();
        case SILENT -> waiting.add(() -> deliver(packet));
        case REFUSES -> {
          close();
          disconnected.accept("connection refused");
        }
      }
    }

    @Override
    public void send(ClientRequest request, Consumer<ClientResponse> reply) {
      after(LATENCY, () -> deliver(() -> respond(request, reply)));
    }

    private void respond(ClientRequest request, Consumer<ClientResponse> reply) {
      if (request instanceof ClientRequest.GetClusterStatus) {
        reply.accept(status());
      } else if (leader == null && request instanceof ClientRequest.SessionRequest) {
        reply.accept(new ClientResponse.NotLeader(status()));
      } else if (hasFailedLeader) {
        waiting.add(() -> send(request, reply));
      } else if (request instanceof ClientRequest.OpenSession) {
        reply.accept(new ClientResponse.Opened(++names));
      } else if (request instanceof ClientRequest.Read) {
        reply.accept(new ClientResponse.Value(new byte[0], configurationIndex));
      } else {
        reply.accept(new ClientResponse.Done());
      }
    }

    private ClientResponse.Status status() {
      NodeId named = leader == null ? null : leader.member.id();
      return new ClientResponse.Status(
          node.member.id(), named, 1, configurationIndex, configuration);
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }
}
