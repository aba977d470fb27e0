package io.balsa.raft.examples.paxos;

import io.balsa.raft.examples.paxos.PaxosMessage.Accepted;
import io.balsa.raft.examples.paxos.PaxosMessage.InSlot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Visits every state that servers can reach, in breadth-first order, so that the path to two
 * decisions is a shortest one.
 *
 * <ul>
 *   <li>A state consists of the servers and of all messages ever sent. Each message may arrive at
 *       any time, repeatedly, or never. So loss, repetition and reordering are not separate steps.
 *   <li>A message is left out once it would change no server.
 *   <li>The search keeps all votes and counts them itself. It passes no votes to the learners.
 *   <li>A state contains the numbers of its servers and messages, and each step is computed once.
 * </ul>
 */
final class StateSearch<S extends Server<S>> {
  /**
   * The result of a search.
   *
   * @param states the number of states
   * @param violation the path to two decisions, or empty
   */
  record Report(int states, List<String> violation) {}

  private record Transition(String cause, int server, int[] sent) {}

  private record Visit(int[] state, Visit previous, int place, Transition step) {
    List<String> path() {
      if (previous == null) {
        return new ArrayList<>();
      }
      List<String> path = previous.path();
      path.add("server " + (place + 1) + ": " + step.cause);
      return path;
    }
  }

  private final int majority;
  private final Function<S, List<Step<S>>> actions;
  private final Numbers<S> servers = new Numbers<>();
  private final Numbers<PaxosMessage> messages = new Numbers<>();
  private final List<InSlot> votes = new ArrayList<>();
  private final Map<Integer, List<Transition>> ownSteps = new HashMap<>();
  private final Map<Long, Transition> receipts = new HashMap<>();
  private final Set<Long> known = new HashSet<>();
  private final Deque<Visit> next = new ArrayDeque<>();
  private int size;
  private Visit violation;

  /**
   * Creates a search.
   *
   * @param majority the number of acceptors that form a quorum
   * @param actions the steps that a server may take without a message
   */
  StateSearch(int majority, Function<S, List<Step<S>>> actions) {
    this.majority = majority;
    this.actions = actions;
  }

  Report run(List<S> start) {
    size = start.size();
    add(new Visit(start.stream().mapToInt(servers::of).toArray(), null, 0, null));
    while (violation == null && !next.isEmpty()) {
      Visit visit = next.removeFirst();
      for (int place = 0; place < size; place++) {
        int server = visit.state[place];
        for (Transition step : ownSteps.computeIfAbsent(server, this::ownSteps)) {
          take(visit, place, step);
        }
        for (int i = size; i < visit.state.length; i++) {
          if (changes(visit.state, place, visit.state[i])) {
            take(visit, place, receipt(server, visit.state[i]));
          }
        }
      }
    }
    return new Report(known.size(), violation == null ? List.of() : violation.path());
  }

  private List<Transition> ownSteps(int server) {
    return actions.apply(servers.get(server)).stream().map(s -> numbered("timeout", s)).toList();
  }

  private Transition receipt(int server, int message) {
    return receipts.computeIfAbsent(
        ((long) server << 32) | message,
        key -> {
          PaxosMessage m = messages.get(message);
          return numbered("received " + m, servers.get(server).receive(m));
        });
  }

  private Transition numbered(String cause, Step<S> step) {
    return new Transition(
        cause, servers.of(step.state()), step.messages().stream().mapToInt(this::number).toArray());
  }

  private int number(PaxosMessage message) {
    int number = messages.of(message);
    if (number == votes.size()) {
      votes.add(vote(message));
    }
    return number;
  }

  private void take(Visit visit, int place, Transition step) {
    int[] after = Arrays.copyOf(visit.state, size);
    after[place] = step.server;
    int[] sent = Arrays.copyOfRange(visit.state, size, visit.state.length + step.sent.length);
    System.arraycopy(step.sent, 0, sent, sent.length - step.sent.length, step.sent.length);
    Arrays.sort(sent);
    int[] state = Arrays.copyOf(after, size + sent.length);
    int end = size;
    for (int i = 0; i < sent.length; i++) {
      boolean isNew = i == 0 || sent[i] != sent[i - 1];
      if (isNew && (votes.get(sent[i]) != null || changesAny(after, sent[i]))) {
        state[end++] = sent[i];
      }
    }
    state = Arrays.copyOf(state, end);
    Visit result = new Visit(state, visit, place, step);
    add(result);
    if (hasVote(step) && !agrees(state)) {
      violation = result;
    }
  }

  private void add(Visit visit) {
    if (known.add(hash(visit.state))) {
      next.add(visit);
    }
  }

  private static long hash(int[] state) {
    long hash = 0;
    for (int number : state) {
      hash = (hash ^ number) * 0xff51afd7ed558ccdL;
      hash ^= hash >>> 32;
    }
    return hash;
  }

  private boolean changesAny(int[] state, int message) {
    for (int place = 0; place < size; place++) {
      if (changes(state, place, message)) {
        return true;
      }
    }
    return false;
  }

  private boolean changes(int[] state, int place, int message) {
    int receiver = messages.get(message).receiver();
    return (receiver == place + 1 || receiver == PaxosMessage.ALL)
        && votes.get(message) == null
        && receipt(state[place], message).server != state[place];
  }

  private boolean hasVote(Transition step) {
    return Arrays.stream(step.sent).anyMatch(m -> votes.get(m) != null);
  }

  /** Returns whether the votes decide at most one value for each slot. */
  private boolean agrees(int[] state) {
    Map<InSlot, Integer> counts = new HashMap<>();
    Map<Integer, String> decided = new HashMap<>();
    for (int i = size; i < state.length; i++) {
      InSlot vote = votes.get(state[i]);
      if (vote != null && counts.merge(vote, 1, Integer::sum) == majority) {
        String value = ((Accepted) vote.message()).proposal().value();
        if (!value.equals(decided.getOrDefault(vote.slot(), value))) {
          return false;
        }
        decided.put(vote.slot(), value);
      }
    }
    return true;
  }

  /** Returns a vote without the id of its acceptor, or null for another message. */
  private static InSlot vote(PaxosMessage m) {
    int slot = m instanceof InSlot s ? s.slot() : 1;
    PaxosMessage content = m instanceof InSlot s ? s.message() : m;
    return content instanceof Accepted a ? new InSlot(slot, new Accepted(0, a.proposal())) : null;
  }

  /** Gives equal objects the same number. */
  private static final class Numbers<T> {
    private final Map<T, Integer> numbers = new HashMap<>();
    private final List<T> all = new ArrayList<>();

    int of(T object) {
      Integer number = numbers.putIfAbsent(object, all.size());
      if (number == null) {
        all.add(object);
        return all.size() - 1;
      }
      return number;
    }

    T get(int number) {
      return all.get(number);
    }
  }
}
