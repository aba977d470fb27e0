package io.balsa.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The first leader needs all votes, so a second candidate costs a term. n1 is first in turn. */
class FirstElectionTest {
  private static final int ET = 50;
  private static final RaftOptions OPTIONS =
      new RaftOptions(ET, 5, 1 << 20, 64, 8 << 20, 1 << 8, false, false);

  private record Planned(int tick, Runnable action) {}

  private final List<Planned> plan = new ArrayList<>();
  private Cluster cluster;
  private List<String> names;

  private void start(int voters, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    names = IntStream.rangeClosed(1, voters).mapToObj(i -> "n" + i).toList();
    cluster = new Cluster(OPTIONS, id -> random.split()::nextInt, null);
    cluster.form(Configuration.NONE, names.toArray(String[]::new));
    plan.clear();
  }

  private void bootstrapAt(int tick, String name) {
    Event event = new Event.Bootstrap(Cluster.configuration(names.toArray(String[]::new)));
    plan.add(new Planned(tick, () -> cluster.step(name, event)));
  }

  /** Returns the ticks until there is a leader, with a delay in ticks for each message. */
  private int elect(ToIntFunction<Cluster.Packet> delay) {
    int tick = 0;
    for (; cluster.leader() == null; tick++) {
      assertThat(tick).as("ticks without a leader").isLessThan(20 * ET);
      names.forEach(name -> cluster.tick(name, 1));
      for (int i = 0; i < plan.size() || !cluster.wires().isEmpty(); i++) {
        for (Cluster.Packet packet : cluster.drop(any -> true)) {
          plan.add(new Planned(tick + delay.applyAsInt(packet), () -> cluster.deliver(packet)));
        }
        if (plan.get(i).tick == tick) {
          plan.get(i).action.run();
        }
      }
    }
    return tick;
  }

  @ParameterizedTest
  @CsvSource({"3, n1", "3, n2", "3, n3", "5, n2", "5, n5"})
  void onlyPermittedMemberWaitsLessThanAnElectionTimeout(int voters, String permitted) {
    start(voters, 1);
    bootstrapAt(0, permitted);
    assertThat(elect(packet -> 0)).isLessThanOrEqualTo(2 + (voters - 1) * ET / 8);
  }

  /** The longest delay lets a pre-vote end just within its shortest timeout. */
  @ParameterizedTest
  @CsvSource({
    "3, 0, 1", "3, 1, 10", "3, 4, 30", "3, 8, 1", "3, 12, 1", "3, 12, 30", "3, 4, 200",
    "5, 0, 1", "5, 1, 10", "5, 4, 30", "5, 8, 1", "5, 12, 1", "5, 12, 30", "5, 4, 200"
  })
  void votesAreNotSplit(int voters, int delay, int spread) {
    for (int seed = 0; seed < 200; seed++) {
      start(voters, seed);
      Random random = new Random(new SplittableRandom(seed).nextLong());
      List<String> shuffled = new ArrayList<>(names);
      Collections.shuffle(shuffled, random);
      bootstrapAt(0, shuffled.get(0));
      shuffled
          .subList(1, 1 + random.nextInt(voters))
          .forEach(name -> bootstrapAt(random.nextInt(spread), name));
      boolean isEven = seed % 4 == 0;
      Map<List<NodeId>, Integer> delays = new HashMap<>();
      int ticks =
          elect(packet ->
              delays.computeIfAbsent(
                  List.of(packet.from(), packet.to()),
                  link -> isEven ? delay : random.nextInt(delay + 1)));
      assertThat(cluster.leader().raft().term()).as("term of seed %s", seed).isEqualTo(2);
      assertThat(ticks).as("ticks of seed %s", seed).isLessThan(ET + 4 * delay);
    }
  }

  @Test
  void voterThatCannotReachAllMembersDoesNotHoldBackTheOthers() {
    for (int seed = 0; seed < 100; seed++) {
      start(3, seed);
      cluster.cut("n1", "n3");
      names.forEach(name -> bootstrapAt(0, name));
      elect(packet -> 1);
      assertThat(cluster.node("n2").leads()).isTrue();
    }
  }
}
