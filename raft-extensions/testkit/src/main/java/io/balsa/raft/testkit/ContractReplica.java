package io.balsa.raft.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.Timers;
import io.balsa.raft.internal.value.CommandContextRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A state machine and its timers, which a node keeps in the same snapshot. For {@link
 * StateMachineContract}.
 */
final class ContractReplica<M extends StateMachine> implements Timers {
  /** An entry of the log. */
  sealed interface Entry {
    CommandContext context();
  }

  record Command(CommandContext context, byte[] command) implements Entry {
    /** Returns a command with the same context and corrupt bytes. */
    Command corrupt(RandomGenerator random) {
      byte[] bytes = command.clone();
      switch (random.nextInt(5)) {
        case 0 -> bytes = new byte[0];
        case 1 -> {
          bytes = new byte[random.nextInt(64)];
          random.nextBytes(bytes);
        }
        case 2 -> bytes = Arrays.copyOf(bytes, random.nextInt(bytes.length + 1));
        case 3 -> bytes = Arrays.copyOf(bytes, bytes.length + random.nextInt(1, 9));
        default -> {
          if (bytes.length > 0) {
            bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
          }
        }
      }
      return new Command(context, bytes);
    }

    @Override
    public String toString() {
      return "command " + ContractRule.excerpt(text(command), 0) + " at index " + context.index();
    }
  }

  record EndOfSession(CommandContext context, long session) implements Entry {
    @Override
    public String toString() {
      return "the end of session " + session + " at index " + context.index();
    }
  }

  record DueTimers(CommandContext context) implements Entry {
    @Override
    public String toString() {
      return "the timers at index " + context.index();
    }
  }

  /** A result, or the reason of a rejection. As in a cluster, all rejections are equal. */
  record Response(byte[] command, boolean isRejected, byte[] content) {
    static Response of(byte[] command, byte @Nullable [] result) {
      return new Response(command, false, result == null ? new byte[0] : result.clone());
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Response && toString().equals(other.toString());
    }

    @Override
    public int hashCode() {
      return toString().hashCode();
    }

    @Override
    public String toString() {
      return text(isRejected ? REJECTED : content);
    }
  }

  record Timer(String name, Duration time, ByteBuffer command) {
    @Override
    public String toString() {
      return "timer %s with %s at %s".formatted(name, text(command.array()), time);
    }
  }

  record Capture(SnapshotWriter writer, List<Timer> timers) {
    /** Writes and closes the writer once, as a node does. */
    Snapshot write() throws IOException {
      ByteArrayOutputStream image = new ByteArrayOutputStream();
      try (writer) {
        writer.writeTo(image);
      }
      return new Snapshot(image.toByteArray(), timers);
    }
  }

  record Snapshot(byte[] image, List<Timer> timers) {}

  static final byte[] REJECTED = {};
  private static final int MAX_TIMER_NAME = 1000;
  private static final Timers NO_TIMERS = CommandContext.of(1).timers();

  /** A node ignores {@code cancel(null)}. */
  static final Comparator<String> TIMER_NAMES = Comparator.nullsFirst(Comparator.naturalOrder());

  final M machine;
  private final boolean isOnDisk;
  private final Map<String, Timer> timers = new TreeMap<>(TIMER_NAMES);
  private Duration now = Duration.ZERO;
  private Supplier<List<?>> observedState = List::of;

  ContractReplica(M machine) {
    this.machine = machine;
    isOnDisk = machine.appliedIndex() != StateMachine.IN_MEMORY;
  }

  /** Makes each later rejection fail if it has changed the state, the digest or the timers. */
  void checkRejections(Function<M, @Nullable Object> state) {
    observedState = () -> Arrays.asList(state.apply(machine), machine.digest(), timers());
  }

  /** Throws if a node would refuse the arguments of {@link Timers#schedule}. */
  static void checkTimer(String name, Duration time, byte[] command) {
    Objects.requireNonNull(time, "logTime");
    Objects.requireNonNull(command, "command");
    if (name.length() > MAX_TIMER_NAME) {
      throw new IllegalArgumentException(
          "the name of a timer must have at most "
              + MAX_TIMER_NAME
              + " characters: "
              + name.length());
    }
  }

  static CommandContext context(long index, Duration time, long session, int version) {
    return new CommandContextRecord(
        index, time, session, version, NO_TIMERS, topic -> {}, problem -> {});
  }

  static CommandContext withTimers(CommandContext of, Timers timers) {
    return new CommandContextRecord(
        of.index(), of.logTime(), of.session(), of.version(), timers, topic -> {}, problem -> {});
  }

  /** Applies an entry as a batch of its own. Returns the responses to the executed commands. */
  List<Response> apply(Entry entry) {
    List<Response> responses = applyWithinBatch(entry);
    if (entry instanceof EndOfSession || !responses.isEmpty()) {
      machine.batchApplied(entry.context().index());
    }
    return responses;
  }

  /** Applies an entry, and leaves it to the caller to end the batch. */
  List<Response> applyWithinBatch(Entry entry) {
    now = entry.context().logTime();
    CommandContext context = withTimers(entry.context(), this);
    List<Response> responses = new ArrayList<>();
    switch (entry) {
      case Command command -> responses.add(execute(context, command.command));
      case EndOfSession end -> machine.sessionsEnded(context, List.of(end.session));
      case DueTimers _ -> {
        for (Timer timer : timers()) {
          if (timer.time.compareTo(now) <= 0 && timers.remove(timer.name, timer)) {
            responses.add(execute(context, timer.command.array()));
          }
        }
      }
    }
    return responses;
  }

  private Response execute(CommandContext context, byte[] command) {
    Object[] before = observedState.get().toArray();
    try {
      return Response.of(command, machine.apply(context, command.clone()));
    } catch (CommandRejectedException e) {
      ContractRule.REJECTION.check(
          before, observedState.get().toArray(), "[state, digest(), timers] after %s", e);
      return new Response(command, true, String.valueOf(e.getMessage()).getBytes(UTF_8));
    }
  }

  /** Returns the response to a command, or {@link #REJECTED}. */
  static byte @Nullable [] call(StateMachine machine, CommandContext context, byte[] command) {
    try {
      return machine.apply(context, command);
    } catch (CommandRejectedException e) {
      return REJECTED;
    }
  }

  /** Returns bytes as text if they are mostly printable. Different bytes give different results. */
  static String text(byte @Nullable [] bytes) {
    if (bytes == REJECTED) {
      return "a rejection";
    }
    String text = bytes == null ? "" : new String(bytes, UTF_8);
    long controls = text.chars().filter(Character::isISOControl).count();
    if (text.indexOf('\uFFFD') >= 0 || controls > text.length() / 2) {
      return "0x" + HexFormat.of().formatHex(bytes);
    }
    StringBuilder quoted = new StringBuilder("'");
    for (char c : text.toCharArray()) {
      if (Character.isISOControl(c) || c == '\\') {
        quoted.append("\\x").append(HexFormat.of().toHexDigits((byte) c));
      } else {
        quoted.append(c);
      }
    }
    return quoted.append("'").toString();
  }

  /** Returns the timers in the order in which they fire. */
  List<Timer> timers() {
    return timers.values().stream().sorted(Comparator.comparing(Timer::time)).toList();
  }

  @Override
  public void schedule(String name, Duration time, byte[] command) {
    checkTimer(name, time, command);
    if (isOnDisk) {
      throw new UnsupportedOperationException(
          "on-disk state cannot use timers: store each deadline, and compare it with logTime()");
    }
    Timer timer = new Timer(name, notInThePast(time), ByteBuffer.wrap(command));
    Timer before = timers.get(name);
    if (before == null
        || !timer.equals(new Timer(name, notInThePast(before.time), before.command))) {
      timers.put(name, timer);
    }
  }

  private Duration notInThePast(Duration time) {
    return time.compareTo(now) < 0 ? now : time;
  }

  @Override
  public void cancel(String name) {
    timers.remove(name);
  }

  Capture capture() {
    return new Capture(machine.snapshot(), timers());
  }

  /** Restores a snapshot. Returns this replica. */
  ContractReplica<M> restore(Snapshot snapshot) throws IOException {
    machine.restore(new ByteArrayInputStream(snapshot.image));
    timers.clear();
    snapshot.timers.forEach(timer -> timers.put(timer.name, timer));
    return this;
  }
}
