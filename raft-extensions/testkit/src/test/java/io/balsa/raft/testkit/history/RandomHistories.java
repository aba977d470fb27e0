package io.balsa.raft.testkit.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;

/**
 * Random histories that are linearizable by construction: each operation takes effect at a chosen
 * time.
 */
final class RandomHistories<S, I, O> {
  private final Random random;
  private final int operations;
  private final Function<Random, I> inputs;
  private final Model<S, I, O> model;
  private final History<I, O> history = new History<>();
  private final List<Set<I>> executed = new ArrayList<>();

  private final List<Request<I, O>> underWay = new ArrayList<>();
  private final List<Request<I, O>> late = new ArrayList<>();
  private final List<Boolean> lost = new ArrayList<>();
  private final long[] free;
  private int busy;
  private long now;
  private S state;

  private static final class Request<I, O> {
    private final int seat;
    private final long id;
    private final I input;
    private final boolean lost;
    private O output;
    private boolean effective;

    Request(int seat, long id, I input, boolean lost) {
      this.seat = seat;
      this.id = id;
      this.input = input;
      this.lost = lost;
    }
  }

  /** Creates this many operations, some of them with an unknown outcome. */
  RandomHistories(
      Model<S, I, O> model,
      Random random,
      int clients,
      int operations,
      int unknown,
      Function<Random, I> inputs) {
    this.model = model;
    this.state = model.initial();
    this.random = random;
    this.operations = operations;
    this.inputs = inputs;
    this.free = new long[clients];
    for (int i = 0; i < clients; i++) {
      free[i] = i;
    }
    for (int i = 0; i < operations; i++) {
      lost.add(i < unknown);
    }
    Collections.shuffle(lost, random);
  }

  History<I, O> run() {
    int begun = 0;
    while (begun < operations || !underWay.isEmpty()) {
      now++;
      if (begun < operations && busy < free.length && random.nextBoolean()) {
        begin(lost.get(begun++));
      } else if (!underWay.isEmpty()) {
        proceed(underWay.get(random.nextInt(underWay.size())));
      }
      if (!late.isEmpty() && random.nextInt(10) == 0) {
        apply(late.remove(random.nextInt(late.size())));
      }
    }
    return history;
  }

  private void begin(boolean isLost) {
    int seat = 0;
    while (free[seat] < 0) {
      seat++;
    }
    I input = inputs.apply(random);
    underWay.add(new Request<>(seat, history.invoke(free[seat], input, now), input, isLost));
    free[seat] = -1 - free[seat];
    busy++;
  }

  private void proceed(Request<I, O> request) {
    if (!request.effective && !(request.lost && random.nextBoolean())) {
      apply(request);
      return;
    }
    underWay.remove(request);
    busy--;
    free[request.seat] = -1 - free[request.seat];
    if (!request.lost) {
      history.completed(request.id, request.output, now);
      return;
    }
    free[request.seat] += free.length;
    if (random.nextInt(4) != 0) {
      history.unknown(request.id, now);
    }
    if (!request.effective && random.nextBoolean()) {
      late.add(request);
    }
  }

  private void apply(Request<I, O> request) {
    Model.Step<S, O> step = model.step(state, request.input);
    state = step.state();
    request.output = step.output();
    request.effective = true;
    executed.add(Collections.singleton(request.input));
  }

  /** The order in which the operations took effect. */
  List<Set<I>> executed() {
    return executed;
  }

  /** Returns the same history with one changed output. */
  static <I, O> History<I, O> withOutput(History<I, O> history, long changed, O output) {
    record Event(long order, long id, boolean begins) {}
    List<Call<I, O>> calls = history.calls();
    List<Event> events = new ArrayList<>();
    for (int id = 0; id < calls.size(); id++) {
      events.add(new Event(calls.get(id).invoked(), id, true));
      if (calls.get(id).returned() != Call.PENDING) {
        events.add(new Event(calls.get(id).returned(), id, false));
      }
    }
    events.sort(Comparator.comparingLong(Event::order));
    History<I, O> copy = new History<>();
    for (Event event : events) {
      Operation<I, O> o = calls.get((int) event.id).operation();
      if (event.begins) {
        copy.invoke(o.client(), o.input(), o.invokedAt());
      } else if (o.outcome() == Operation.Outcome.COMPLETED) {
        O told = event.id == changed ? output : o.output();
        copy.completed(event.id, told, o.returnedAt());
      } else {
        copy.unknown(event.id, o.returnedAt());
      }
    }
    return copy;
  }
}
