package io.balsa.raft.examples.lecture.paxos;

import io.balsa.raft.examples.lecture.simulation.Agreement;
import io.balsa.raft.examples.lecture.simulation.Client;
import io.balsa.raft.examples.lecture.simulation.Json;
import io.balsa.raft.examples.lecture.simulation.Label;
import io.balsa.raft.examples.lecture.simulation.NodeView;
import io.balsa.raft.examples.lecture.simulation.NodeView.Action;
import io.balsa.raft.examples.lecture.simulation.NodeView.LogCell;
import io.balsa.raft.examples.lecture.simulation.Protocol;
import io.balsa.raft.examples.lecture.simulation.SentMessage;
import io.balsa.raft.examples.lecture.simulation.SentMessage.Tone;
import io.balsa.raft.examples.lecture.simulation.World;
import io.balsa.raft.examples.paxos.PaxosMessage;
import io.balsa.raft.examples.paxos.Proposal;
import io.balsa.raft.examples.paxos.ProposalNumber;
import io.balsa.raft.examples.paxos.Server;
import io.balsa.raft.examples.paxos.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/**
 * Servers with random timers. A server whose timer expires starts phase 1 with a new number.
 *
 * @param <S> the type of the servers
 */
abstract class PaxosProtocol<S extends Server<S>> implements Protocol {
  /** Each timeout is random, from this value to twice as many milliseconds. */
  private static final int TIMEOUT = 150;

  /** One server, with its timer. */
  final class Node {
    final int id;
    S server;
    boolean isRunning = true;
    long timeoutAt;

    /** The commands whose clients wait for the decision. */
    final List<String> undecided = new ArrayList<>();

    Node(int id, S server) {
      this.id = id;
      this.server = server;
    }

    @Override
    public String toString() {
      return "n" + id;
    }
  }

  final World world;
  final List<Node> nodes = new ArrayList<>();

  private final Narrator narrator;
  private final Client client;

  PaxosProtocol(World world, int size, IntFunction<S> server) {
    this.world = world;
    narrator = new Narrator(world.journal());
    client = new Client(world.network());
    for (int id = 1; id <= size; id++) {
      nodes.add(new Node(id, server.apply(id)));
    }
    nodes.forEach(this::restartTimer);
  }

  /** Returns whether the server has to start phase 1 when its timer expires. */
  abstract boolean isWaiting(S server);

  /** Returns the server without the promises that it has received, which a crash deletes. */
  abstract S restarted(S server);

  /** Returns the server to which a client sends its commands, or null if it finds none. */
  abstract Node receiver();

  /** Proposes the command of a client. Returns false if this server cannot propose it. */
  abstract boolean propose(Node node, String command);

  /** Returns the decided command that is the result of a client's command, or null. */
  abstract String decision(S server, String command);

  /** Returns "leader", "acceptor", or the phase of the server's own proposal. */
  abstract String role(S server);

  /** Returns the number below which the acceptor ignores all proposals. */
  abstract ProposalNumber promised(S server);

  /** Returns the accepted proposal of each slot. */
  abstract Map<Integer, Proposal> accepted(S server);

  /** Returns the node with an id such as "n1". */
  final Node node(String id) {
    return nodes.get(Integer.parseInt(id.substring(1)) - 1);
  }

  /** Returns a number as the page shows it: the last digit is the id of the proposer. */
  static long display(ProposalNumber number) {
    return 10L * number.round() + number.proposer();
  }

  final void restartTimer(Node node) {
    node.timeoutAt = world.network().now() + TIMEOUT + world.random().nextInt(TIMEOUT);
  }

  @Override
  public void tick() {
    for (Node node : nodes) {
      if (!isWaiting(node.server) || !node.isRunning) {
        restartTimer(node);
      } else if (node.timeoutAt <= world.network().now()) {
        timeout(node);
      }
    }
  }

  private void timeout(Node node) {
    restartTimer(node);
    perform(node, node.server.timeout());
  }

  @Override
  public void receive(SentMessage message) {
    if (message.content() instanceof Client.Response response) {
      client.receive(response);
      return;
    }
    Node node = node(message.to());
    if (node.isRunning) {
      restartTimer(node);
      handle(node, message);
    }
  }

  /** Handles a message that has reached a running server. */
  void handle(Node node, SentMessage message) {
    if (message.content() instanceof PaxosMessage m) {
      perform(node, node.server.receive(m));
    } else if (message.content() instanceof Client.Request request) {
      node.undecided.add(request.command());
      if (!propose(node, request.command())) {
        node.undecided.remove(request.command());
        respond(node, Tone.NO, node + " does not lead");
      }
    }
  }

  private void send(String command, Node receiver) {
    if (receiver == null) {
      world.journal().explain("", "The client finds no leader and has to try again later.", "");
    } else {
      long number = display(promised(receiver.server));
      client.send(receiver.toString(), number, new Client.Request(Client.Kind.WRITE, command));
    }
  }

  private void respond(Node node, Tone tone, String text) {
    client.respond(node.toString(), tone, text, display(promised(node.server)));
  }

  /** A server handles its own messages at once. */
  final void perform(Node node, Step<S> step) {
    node.server = step.state();
    node.undecided.removeIf(command -> {
      String decided = decision(node.server, command);
      if (decided != null) {
        respond(node, decided.equals(command) ? Tone.YES : Tone.NO, decided + " is decided");
      }
      return decided != null;
    });
    for (PaxosMessage message : step.messages()) {
      Label label = narrator.explain(node.toString(), message);
      for (Node to : nodes) {
        if (message.receiver() != to.id && message.receiver() != PaxosMessage.ALL) {
          continue;
        } else if (to == node) {
          perform(node, node.server.receive(message));
        } else {
          send(node, to, label, message);
        }
      }
    }
  }

  final void send(Node from, Node to, PaxosMessage message) {
    send(from, to, narrator.explain(from.toString(), message), message);
  }

  final void send(Node from, Node to, Label label, Object content) {
    world.network().send(from.toString(), to.toString(), label, content);
  }

  @Override
  public void act(String verb, String first, String second) {
    switch (verb) {
      case "write" -> send(first, second.isEmpty() ? receiver() : node(second));
      case "stop" -> {
        node(first).isRunning = false;
        node(first).undecided.clear();
        world.journal().explain("", first + " crashes. Its disk keeps its state.", "");
      }
      case "start" -> {
        node(first).isRunning = true;
        node(first).server = restarted(node(first).server);
        world.journal().explain("", first + " restarts with the state on its disk.", "");
      }
      case "prepare" -> {
        if (node(first).isRunning) {
          timeout(node(first));
        }
      }
      default -> throw new IllegalArgumentException("unknown action: " + verb);
    }
  }

  // ---- the view

  @Override
  public void writeTo(Json view) {
    view.startList("nodes");
    nodes.forEach(node -> view(node).writeTo(view, world.network().now()));
    view.endList().startList("slots");
    writeSlots(view);
    view.endList().startList("actions").endList();
    client.writeTo(view);
    agreement().writeTo(view);
  }

  /** Counts the acceptors that have promised and accepted the highest number. */
  private Agreement agreement() {
    ProposalNumber highest =
        nodes.stream()
            .map(node -> promised(node.server))
            .max(Comparator.naturalOrder())
            .orElseThrow();
    Agreement agreement = new Agreement(display(highest));
    if (highest.round() > 0) {
      long promises = nodes.stream().filter(node -> promised(node.server).equals(highest)).count();
      agreement.add(promises, nodes.size(), "promised number " + display(highest));
      TreeMap<Integer, Proposal> latest = new TreeMap<>();
      for (Node node : nodes) {
        accepted(node.server)
            .forEach((slot, proposal) -> {
              if (proposal.number().equals(highest)) {
                latest.put(slot, proposal);
              }
            });
      }
      if (!latest.isEmpty()) {
        Proposal last = latest.lastEntry().getValue();
        long copies = count(latest.lastKey(), last::equals);
        agreement.add(copies, nodes.size(), "accepted " + last.value());
      }
    }
    return agreement;
  }

  private NodeView view(Node node) {
    String role = node.isRunning ? role(node.server) : "stopped";
    boolean showsTimer = node.isRunning && isWaiting(node.server);
    return new NodeView(
        node.toString(),
        tone(role),
        role,
        display(promised(node.server)),
        showsTimer ? node.timeoutAt - world.network().now() : 0,
        2L * TIMEOUT,
        variables(node.server),
        0,
        log(node.server),
        actions(node));
  }

  private static String tone(String role) {
    return switch (role) {
      case "leader" -> "leading";
      case "stopped" -> "stopped";
      default -> role.startsWith("phase") ? "busy" : "calm";
    };
  }

  /** Executes the decided commands. */
  private String variables(S server) {
    Map<String, String> variables = new TreeMap<>();
    for (String command : server.log()) {
      if (command.contains("=")) {
        variables.put(command.substring(0, command.indexOf('=')), command);
      }
    }
    return String.join(" ", variables.values());
  }

  private List<LogCell> log(S server) {
    List<LogCell> cells = new ArrayList<>();
    accepted(server)
        .forEach((slot, proposal) -> {
          boolean isDecided =
              slot <= server.log().size() && server.log().get(slot - 1).equals(proposal.value());
          long number = display(proposal.number());
          cells.add(new LogCell(slot, number, proposal.value(), isDecided));
        });
    return cells;
  }

  /**
   * Counts the acceptors with the latest value of each slot. The value is decided if a majority
   * accepted it with the same number, or if a server has learned that of an earlier number.
   */
  private void writeSlots(Json view) {
    Map<Integer, Proposal> latest = new TreeMap<>();
    for (Node node : nodes) {
      accepted(node.server)
          .forEach((slot, p) ->
              latest.merge(slot, p, (a, b) -> a.number().compareTo(b.number()) < 0 ? b : a));
    }
    latest.forEach((slot, proposal) -> {
      long copies = count(slot, accepted -> accepted.value().equals(proposal.value()));
      boolean isLearned = nodes.stream().anyMatch(node -> node.server.log().size() >= slot);
      view.startObject()
          .field("index", slot)
          .field("copies", copies + "/" + nodes.size())
          .field("isCommitted", isLearned || count(slot, proposal::equals) > nodes.size() / 2)
          .endObject();
    });
  }

  private long count(int slot, Predicate<Proposal> condition) {
    return nodes.stream()
        .map(node -> accepted(node.server).get(slot))
        .filter(accepted -> accepted != null && condition.test(accepted))
        .count();
  }

  private List<Action> actions(Node node) {
    if (!node.isRunning) {
      return List.of(new Action("start " + node, "Restart"));
    }
    return List.of(
        new Action("stop " + node, "Stop"),
        new Action("prepare " + node, "Start phase 1"),
        new Action("write {command} " + node, "Write to it"));
  }
}
