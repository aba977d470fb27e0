package io.balsa.raft.testkit;

import io.balsa.raft.RequestCodec;
import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.ContractReplica.Command;
import io.balsa.raft.testkit.ContractReplica.Entry;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;

/** Chooses the valid commands whose variants get a {@link PoisonTrial}. */
final class PoisonSearch<M extends StateMachine, C> {
  /** Each variant runs in this many states, and once more for each further kind of command. */
  private static final int TRIALS = 6;

  private static final int MAX_TRIALS = 30;
  private static final int ENTRIES_BEFORE = 10;

  /** At least so many entries follow a variant. A stored value may strike many commands later. */
  private static final int ENTRIES_AFTER = 60;

  /** A command that changes the state has passed all checks, so its variants reach most code. */
  private enum Effect {
    CHANGED,
    UNCHANGED,
    REJECTED
  }

  private record Sample(List<Entry> log, int position, Record command, Effect effect) {
    boolean isEarly() {
      return position < ENTRIES_BEFORE;
    }
  }

  private final StateMachineContract<M> contract;
  private final RequestCodec<C, ?> codec;

  PoisonSearch(StateMachineContract<M> contract, RequestCodec<C, ?> codec) {
    this.contract = contract;
    this.codec = codec;
  }

  void run(List<List<Entry>> logs) throws ReflectiveOperationException, InterruptedException {
    List<Sample> samples = new ArrayList<>();
    for (List<Entry> log : logs) {
      new PoisonTrial<>(contract).runValid(log); // so that no variant is blamed for these commands
      try (var scope = new StateMachineScope<>(contract)) {
        collect(scope.replica(List.of()), log, samples);
      }
    }
    Collections.shuffle(samples, new Random(0));
    samples.sort(Comparator.comparing(Sample::isEarly).thenComparing(Sample::effect));
    Map<String, List<Object>> triedKinds = new HashMap<>();
    for (Sample sample : samples) {
      CommandVariants variants = new CommandVariants(sample.command);
      Object kind = List.of(variants.kind(), sample.effect);
      for (var variant : variants.byName().entrySet()) {
        List<Object> tried = triedKinds.computeIfAbsent(variant.getKey(), k -> new ArrayList<>());
        if (tried.size() < (tried.contains(kind) ? TRIALS : MAX_TRIALS)) {
          tried.add(kind);
          new PoisonTrial<>(contract)
              .runVariant(
                  variant.getKey(), () -> encode(variant.getValue()), sample.log, sample.position);
        }
      }
    }
  }

  private void collect(ContractReplica<M> replica, List<Entry> log, List<Sample> samples) {
    for (int i = 0; i < log.size() - ENTRIES_AFTER; i++) {
      Object before = contract.state(replica.machine);
      List<ContractReplica.Response> responses = replica.apply(log.get(i));
      if (log.get(i) instanceof Command valid
          && Reencoder.decode(codec, valid.command()) instanceof Record command) {
        boolean isSame = Objects.deepEquals(before, contract.state(replica.machine));
        Effect effect = responses.get(0).isRejected() ? Effect.REJECTED : Effect.UNCHANGED;
        samples.add(new Sample(log, i, command, isSame ? effect : Effect.CHANGED));
      }
    }
  }

  /** Returns no bytes if a constructor, a collection or the codec refuses the value. */
  @SuppressWarnings("unchecked") // a variant has the class of a decoded command
  private Optional<byte[]> encode(Callable<Object> variant) throws Exception {
    try {
      return Optional.of(codec.encode((C) variant.call()));
    } catch (InvocationTargetException | RuntimeException refusal) {
      if (refusal.getCause() instanceof Error error) {
        throw error; // a node also runs the constructor, and rejects only after an exception
      }
      return Optional.empty();
    }
  }
}
