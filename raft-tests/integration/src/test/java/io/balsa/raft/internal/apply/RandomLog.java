package io.balsa.raft.internal.apply;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.protocol.ClientRequest.CloseSession;
import io.balsa.raft.internal.protocol.ClientRequest.EndSessions;
import io.balsa.raft.internal.protocol.ClientRequest.KeepAlive;
import io.balsa.raft.internal.protocol.ClientRequest.OpenSession;
import io.balsa.raft.internal.protocol.ClientRequest.Propose;
import io.balsa.raft.internal.protocol.ClientRequest.SessionRequest;
import io.balsa.raft.internal.protocol.Packet.Checkpoint;
import io.balsa.raft.internal.protocol.SessionKey;
import io.balsa.raft.internal.session.KeptResults;
import io.balsa.raft.internal.session.SessionEntry;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.testkit.StateMachineContract;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Presents all replicated state of a node as a state machine, so that {@link StateMachineContract}
 * checks it. Each command is the seed for some log entries of all types. The response lists their
 * responses, and the calls of the state machine in their order.
 */
public class RandomLog implements StateMachine {
  /** Begins a command that stands for a random one. The commands of timers must not. */
  private static final byte RANDOM = '?';

  private static final int ENTRIES_PER_SEED = 3;
  private static final int CLIENTS = 3;
  private static final int LAST_VERSION = 100;
  private static final int PART_BYTES = 3;

  /** The limits are so low that large commands and results displace each other. */
  private static final int LARGE_COMMAND_ROOM = 6 * PART_BYTES;

  private static final int RESULT_ROOM = 400;

  private static final SnapshotMetadata METADATA =
      new SnapshotMetadata(
          new UUID(1, 1),
          new LogPosition(1, 1),
          1,
          Configuration.of(List.of(Member.parse("n1=host:1"))),
          1);

  private final Supplier<ReplicatedStateMachine> newState;
  private ReplicatedStateMachine state;
  private final List<Object> events = new ArrayList<>();
  private final long[] sessions = new long[CLIENTS];
  private long index;

  /**
   * Creates an empty log.
   *
   * @param commands creates a command for the state machine just before its execution, so that the
   *     command can refer to the state
   */
  public RandomLog(
      StateMachine machine, BiFunction<CommandContext, RandomGenerator, byte[]> commands) {
    newState =
        () ->
            new ReplicatedStateMachine(
                new Recorder(machine, commands, events),
                Decorators.withState(List.of(machine)),
                LAST_VERSION,
                Set.of(),
                new KeptResults(RESULT_ROOM),
                events::add,
                events::add);
    state = newState.get();
  }

  /** Returns a command for this class. */
  public static byte[] seed(RandomGenerator random) {
    return randomCommand(random, Long.BYTES);
  }

  private static byte[] randomCommand(RandomGenerator random, int length) {
    byte[] command = new byte[length];
    random.nextBytes(command);
    command[0] = RANDOM;
    return command;
  }

  private static RandomGenerator random(byte[] seed) {
    return new SplittableRandom(Arrays.hashCode(seed));
  }

  @Override
  public byte[] apply(CommandContext context, byte[] seed) {
    RandomGenerator random = random(seed);
    events.clear();
    for (int i = 0; i < ENTRIES_PER_SEED; i++) {
      index++;
      // The first entries of a new leader can have an earlier time.
      long time = Math.max(0, context.logTime().toMillis() - random.nextInt(100));
      try {
        events.add(HexFormat.of().formatHex(state.apply(entry(random, time))));
      } catch (CommandRejectedException e) {
        events.add(e.getMessage());
      }
    }
    return events.toString().getBytes(StandardCharsets.UTF_8);
  }

  private Entry entry(RandomGenerator random, long time) {
    EntryType type =
        switch (random.nextInt(20)) {
          case 0 -> EntryType.VERSION;
          case 1 -> EntryType.CHECKPOINT;
          case 2, 3 -> EntryType.TIMER;
          case 4, 5, 6 -> EntryType.COMMAND;
          default -> EntryType.SESSION;
        };
    Checkpoint latest = state.latestCheckpoint();
    byte[] data =
        switch (type) {
          case VERSION -> ReplicatedStateMachine.version(version(random), random.nextBoolean());
          case CHECKPOINT ->
              ReplicatedStateMachine.checkpoint(
                  latest.index(), latest.digest(), latest.rejections(), latest.contents());
          case COMMAND -> seed(random);
          case SESSION -> SessionEntry.of(request(random), LARGE_COMMAND_ROOM);
          default -> new byte[0];
        };
    return new Entry(1, index, type, time, data);
  }

  private int version(RandomGenerator random) {
    return Math.min(LAST_VERSION, state.version() + random.nextInt(2));
  }

  /** The sequence numbers rise slowly, so that clients repeat, reorder and abandon commands. */
  private SessionRequest request(RandomGenerator random) {
    int client = random.nextInt(CLIENTS);
    String owner = "owner" + client % 2;
    int kind = random.nextInt(100);
    if (kind < 6 || sessions[client] == 0) {
      SessionKey replaced =
          kind < 2 ? new SessionKey(sessions[client], -sessions[client]) : SessionKey.NONE;
      sessions[client] = index;
      return new OpenSession(random.nextInt(5_000, 60_000), -index, owner, replaced);
    }
    SessionKey session = new SessionKey(sessions[client], -sessions[client]);
    long oldest = 1 + index / 25;
    long sequence = oldest + random.nextInt(3);
    long completedBelow = oldest + random.nextInt(-1, 2);
    if (kind < 7) {
      return new EndSessions(owner);
    } else if (kind < 9) {
      return new CloseSession(session);
    } else if (kind < 15) {
      return new KeepAlive(session, completedBelow);
    } else if (sequence % 2 > 0) {
      return new Propose(session, sequence, completedBelow, seed(random));
    }
    byte[] part = randomCommand(random, PART_BYTES);
    int offset = random.nextInt(3) == 0 ? PART_BYTES : 0;
    return new Propose(session, sequence, completedBelow, part, offset, 2 * PART_BYTES);
  }

  /** Returns the snapshot, and the values that the rest of the node reads. */
  public Object state() {
    ByteArrayOutputStream image = new ByteArrayOutputStream();
    try {
      snapshot().writeTo(image);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return List.of(
        state.logTime(),
        state.version(),
        state.isVersionHeld(),
        state.timerDelay(),
        state.lastCallIndex(),
        // Otherwise, the time is only a lower bound, which a restore may raise.
        state.sessions().size() > 0 && state.sessions().nextExpiry() == TimerQueue.NEVER,
        HexFormat.of().formatHex(image.toByteArray()));
  }

  @Override
  public SnapshotWriter snapshot() {
    long lastIndex = index;
    long[] lastSessions = sessions.clone();
    SnapshotWriter image = state.capture(true);
    return out -> {
      DataOutputStream data = new DataOutputStream(out);
      data.writeLong(lastIndex);
      for (long session : lastSessions) {
        data.writeLong(session);
      }
      image.writeTo(out);
    };
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    DataInputStream data = new DataInputStream(snapshot);
    long lastIndex = index;
    index = data.readLong();
    if (index < lastIndex) {
      // A node goes back only through a restart, so its active version never has to fall. The
      // state machine inside stays the same, and must replace its state.
      state = newState.get();
    }
    for (int client = 0; client < CLIENTS; client++) {
      sessions[client] = data.readLong();
    }
    state.restore(METADATA, snapshot);
  }

  /** Replaces the random commands, and records all calls that can change the state. */
  private record Recorder(
      StateMachine machine,
      BiFunction<CommandContext, RandomGenerator, byte[]> commands,
      List<Object> events)
      implements StateMachine {
    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      add(context, HexFormat.of().formatHex(command));
      if (command[0] == RANDOM && command[1] % 16 == 0) {
        throw new CommandRejectedException("rejected at index " + context.index());
      }
      byte[] response =
          machine.apply(
              context, command[0] == RANDOM ? commands.apply(context, random(command)) : command);
      events.add(Arrays.toString(response));
      return response;
    }

    @Override
    public void sessionsEnded(CommandContext context, List<Long> sessions) {
      add(context, sessions);
      machine.sessionsEnded(context, sessions);
    }

    private void add(CommandContext context, Object call) {
      events.add(
          List.of(
              call,
              context.index(),
              context.logTime(),
              context.session(),
              context.version(),
              digest()));
    }

    @Override
    public long digest() {
      return machine.digest();
    }

    @Override
    public SnapshotWriter snapshot() {
      return machine.snapshot();
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      machine.restore(snapshot);
    }
  }
}
