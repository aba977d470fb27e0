package io.balsa.raft.examples.lecture.raft;

import io.balsa.raft.core.AdminOperation;
import io.balsa.raft.core.Event;
import io.balsa.raft.core.Message.AppendEntriesRejected;
import io.balsa.raft.core.Raft;
import io.balsa.raft.examples.lecture.simulation.Client;
import io.balsa.raft.examples.lecture.simulation.Json;
import io.balsa.raft.examples.lecture.simulation.Protocol;
import io.balsa.raft.examples.lecture.simulation.SentMessage;
import io.balsa.raft.examples.lecture.simulation.World;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** A cluster of production Raft nodes, with a client that writes to it. */
public final class RaftCluster implements Protocol {
  /** The page has room for this number of nodes. */
  private static final int MAX_NODES = 7;

  /** The shortest time after which the other nodes no longer support the former leader. */
  private static final int FIRST_TIMER = Server.OPTIONS.electionTicks() + 1;

  private final World world;
  private final Client client;
  private final Map<NodeId, Server> servers = new TreeMap<>();
  private int lastNode;
  private long lastRequest;

  /** Creates a cluster with empty logs, whose first leader has just crashed. */
  public RaftCluster(World world, int nodes) {
    this(world, nodes, i -> Disk.of(membersUpTo(nodes), 1, "", 0));
  }

  /**
   * Creates a cluster with certain logs, whose latest leader has just crashed.
   *
   * @param disks returns the disk of the node with a number from 1 to {@code nodes}
   */
  RaftCluster(World world, int nodes, Function<Integer, Disk> disks) {
    this.world = world;
    client = new Client(world.network());
    for (int i = 1; i <= nodes; i++) {
      startServer(disks.apply(i));
    }
    servers.values().forEach(Server::hearFormerLeader);
  }

  /** Advances the clock of a node, so that its election timer expires early. */
  RaftCluster withFirstTimer(String id) {
    server(id).shortenTimer(FIRST_TIMER);
    return this;
  }

  static Configuration membersUpTo(int nodes) {
    List<Member> members = new ArrayList<>();
    for (int i = 1; i <= nodes; i++) {
      members.add(member(i));
    }
    return Configuration.of(members);
  }

  private static Member member(int number) {
    return new Member(new NodeId("n" + number), "n" + number + ":7000");
  }

  private void startServer(Disk disk) {
    NodeId id = member(++lastNode).id();
    servers.put(id, new Server(id, disk, world, client));
  }

  /** Returns the running leader of the latest term, or null. */
  Server leader() {
    Server latest = null;
    for (Server server : servers.values()) {
      if (server.isLeader() && (latest == null || server.raft().term() > latest.raft().term())) {
        latest = server;
      }
    }
    return latest;
  }

  Server server(String id) {
    return servers.get(new NodeId(id));
  }

  Map<NodeId, Server> servers() {
    return servers;
  }

  Client client() {
    return client;
  }

  long now() {
    return world.network().now();
  }

  boolean hasMessagesInFlight() {
    return world.network().carries(message -> true);
  }

  /** Returns whether a request of the client has not arrived yet. */
  boolean hasRequestInFlight() {
    return world.network().carries(message -> message.content() instanceof Client.Request);
  }

  /** Returns whether a response with which a node rejects entries is in flight. */
  boolean hasRejectionInFlight(String from) {
    return world
        .network()
        .carries(m -> m.from().equals(from) && m.content() instanceof AppendEntriesRejected);
  }

  @Override
  public void tick() {
    for (Server server : servers.values()) {
      server.step(new Event.Tick());
    }
    Server leader = leader();
    if (leader != null) {
      servers.values().removeIf(server -> hasLeft(server, leader.raft()));
    }
  }

  /** Returns whether a node knows that it is no longer a member; an operator would stop it. */
  private boolean hasLeft(Server server, Raft leader) {
    boolean isMember = leader.configuration().member(server.id()) != null;
    boolean isCommitted = leader.commitIndex() >= leader.configurationIndex();
    boolean knows =
        server.raft() != null
            && !server.isLeader()
            && server.raft().commitIndex() >= leader.configurationIndex();
    if (!isMember && isCommitted && knows) {
      world.journal().explain("", server.id() + " was removed and is shut down.", "§4.2.2");
    }
    return !isMember && isCommitted && knows;
  }

  @Override
  public void receive(SentMessage message) {
    Server receiver = server(message.to());
    if (message.content() instanceof Client.Response response) {
      client.receive(response);
    } else if (receiver != null && message.content() instanceof Client.Request request) {
      receiver.receive(request);
    } else if (receiver != null) {
      receiver.receive(new NodeId(message.from()), message.content());
    }
  }

  // ---- actions

  @Override
  public void act(String verb, String first, String second) {
    switch (verb) {
      case "write" -> send(new Client.Request(Client.Kind.WRITE, first), second);
      case "read" -> send(new Client.Request(Client.Kind.READ, ""), first);
      case "readold" -> send(new Client.Request(Client.Kind.READ_OLD, ""), first);
      case "say" -> client.say(first, second);
      case "add" -> request(verb, first);
      default -> actOnServer(verb, first);
    }
  }

  /** Sends a request of the client to a node, or to the leader without an id. */
  private void send(Client.Request request, String id) {
    Server receiver = id.isEmpty() ? leader() : server(id);
    if (receiver == null) {
      explainMissingLeader();
    } else {
      long term = receiver.raft() == null ? 0 : receiver.raft().term();
      client.send(receiver.id().value(), term, request);
    }
  }

  private void explainMissingLeader() {
    world.journal().explain("", "The client finds no leader and has to try again later.", "§6.2");
  }

  private void actOnServer(String verb, String first) {
    Server server = server(first);
    if (server == null) {
      return;
    }
    switch (verb) {
      case "stop" -> {
        server.stop();
        world
            .journal()
            .explain("", first + " crashes. Its disk keeps its term, vote and log.", "§3.8");
      }
      case "start" -> {
        world.journal().explain("", first + " restarts with the data on its disk.", "§3.8");
        server.start();
      }
      case "expire" -> {
        world.journal().explain("", "You let the election timer of " + first + " expire.", "§3.4");
        server.expireTimer();
      }
      case "snapshot" -> server.takeSnapshot();
      default -> request(verb, first);
    }
  }

  /** Executes an action that concerns the leader. */
  private void request(String verb, String first) {
    Server leader = leader();
    if (leader == null) {
      explainMissingLeader();
      return;
    }
    try {
      send(leader, verb, first);
    } catch (IllegalArgumentException e) {
      world.journal().explain("", "The request is not possible: " + e.getMessage() + ".", "");
    }
  }

  private void send(Server leader, String verb, String first) {
    long id = ++lastRequest;
    Configuration configuration = leader.raft().configuration();
    switch (verb) {
      case "add" -> changeTo(leader, withNewServers(configuration, first));
      case "remove" -> changeTo(leader, configuration.without(first));
      case "transfer" -> {
        world.journal().explain("", "You ask the leader to hand over to " + first + ".", "§3.10");
        leader.step(
            new Event.Execute(id, new AdminOperation.TransferLeadership(new NodeId(first))));
      }
      default -> throw new IllegalArgumentException("unknown action " + verb);
    }
  }

  private Configuration withNewServers(Configuration configuration, String count) {
    Configuration target = configuration;
    for (int i = count.isEmpty() ? 1 : Integer.parseInt(count); i > 0; i--) {
      target = target.withVoter(member(lastNode + 1));
      startServer(new Disk(Configuration.NONE));
    }
    return target;
  }

  private void changeTo(Server leader, Configuration target) {
    leader.step(
        new Event.Execute(
            lastRequest,
            new AdminOperation.ChangeConfiguration(
                AdminOperation.ChangeConfiguration.ANY, target)));
  }

  // ---- the view

  @Override
  public void writeTo(Json view) {
    Server leader = leader();
    view.startList("nodes");
    for (Server server : servers.values()) {
      new ServerView(server, leader).toNodeView().writeTo(view, now());
    }
    view.endList().startList("slots");
    if (leader != null) {
      new QuorumCount(this, leader).writeTo(view);
    }
    view.endList().startList("actions");
    if (servers.size() < MAX_NODES) {
      view.startObject().field("action", "add").field("label", "Add a node").endObject();
    }
    view.endList();
    client.writeTo(view);
    new Ballot(this).agreement().writeTo(view);
  }
}
