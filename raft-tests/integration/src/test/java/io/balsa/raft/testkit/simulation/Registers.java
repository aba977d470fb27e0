package io.balsa.raft.testkit.simulation;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Session;
import io.balsa.raft.SessionLostException;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.protocol.Failure;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Registers that hold numbers. Clients swap the numbers and read them. Each swap writes a unique
 * number, so its result names the swap before it.
 */
final class Registers implements Workload<Registers.Machine, Long, Registers.Request, Long> {
  private static final int KEYS = 6;
  private static final Duration SESSION = Duration.ofSeconds(1);

  /** Commands of this size or more have a much larger result. */
  private static final int HUGE = 600;

  private final ThreadLocal<CommandOrder> order = ThreadLocal.withInitial(CommandOrder::new);

  private final boolean inSessions;
  private final boolean hasTables;

  /** The session of the service at each node. Each run has its own thread. */
  private final ThreadLocal<Map<RaftNode<Machine>, CompletableFuture<Session>>> sessions =
      ThreadLocal.withInitial(LinkedHashMap::new);

  Registers() {
    this(true);
  }

  /**
   * With {@code inSessions}, some requests use explicit sessions. These expire when a leader is
   * unavailable.
   */
  Registers(boolean inSessions) {
    this(inSessions, false);
  }

  private Registers(boolean inSessions, boolean hasTables) {
    this.inSessions = inSessions;
    this.hasTables = hasTables;
  }

  /** Returns the same workload for {@link TableRegisters}. */
  static Registers onTables() {
    return new Registers(true, true);
  }

  /** The operations on a register. */
  enum Kind {
    SWAP,
    SWAP_IF_EVEN,
    READ
  }

  /** The ways in which a node proposes a command. */
  enum Call {
    DEFAULT,
    IN_SESSION,
    AT_MOST_ONCE
  }

  /** One request; the padding varies the size of commands. */
  record Request(Kind kind, int key, long number, int padding, Call call) {
    byte[] command() {
      byte[] command = new byte[13 + padding];
      ByteBuffer.wrap(command).put((byte) kind.ordinal()).putInt(key).putLong(number);
      for (int i = 13; i < command.length; i++) {
        command[i] = (byte) (number + i);
      }
      return command;
    }

    static Request of(byte[] command) {
      ByteBuffer in = ByteBuffer.wrap(command);
      Kind kind = Kind.values()[in.get()];
      Request request = new Request(kind, in.getInt(), in.getLong(), in.remaining(), Call.DEFAULT);
      while (in.hasRemaining()) {
        if ((byte) (request.number + in.position()) != in.get()) {
          throw new IllegalStateException("a part of the command is missing");
        }
      }
      return request;
    }

    boolean isRejectedAt(long value) {
      return kind == Kind.SWAP_IF_EVEN && value % 4 == 1; // other odd values are returned
    }
  }

  /** The registers of one node. */
  interface Machine extends StateMachine {
    long value(int key);

    Object state();
  }

  private static final class MapRegisters implements Machine {
    private final Map<Integer, Long> registers = new TreeMap<>();
    private final ThreadLocal<CommandOrder> order;

    private MapRegisters(ThreadLocal<CommandOrder> order) {
      this.order = order;
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      if (!(context instanceof Tentative)) {
        order.get().applied(context.index(), command);
      }
      Request request = Request.of(command);
      long before = value(request.key);
      if (request.isRejectedAt(before)) {
        throw new CommandRejectedException("the value is odd");
      }
      registers.put(request.key, after(request.kind, before, request.number));
      return response(command, before);
    }

    @Override
    public long digest() {
      return registers.hashCode();
    }

    /** Returns the value of a register to remote clients. */
    @Override
    public byte[] query(byte[] key) {
      return ByteBuffer.allocate(Long.BYTES).putLong(value(ByteBuffer.wrap(key).getInt())).array();
    }

    @Override
    public SnapshotWriter snapshot() {
      Map<Integer, Long> image = Map.copyOf(registers);
      return out -> {
        DataOutputStream data = new DataOutputStream(out);
        for (Map.Entry<Integer, Long> register : new TreeMap<>(image).entrySet()) {
          data.writeInt(register.getKey());
          data.writeLong(register.getValue());
        }
      };
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      ByteBuffer data = ByteBuffer.wrap(snapshot.readAllBytes());
      registers.clear();
      while (data.hasRemaining()) {
        registers.put(data.getInt(), data.getLong());
      }
    }

    @Override
    public long value(int key) {
      return registers.getOrDefault(key, 0L);
    }

    @Override
    public Object state() {
      return Map.copyOf(registers);
    }
  }

  static byte[] response(byte[] command, long before) {
    int size = command.length < HUGE ? Long.BYTES : 1 << 12; // more than can be passed on
    return ByteBuffer.allocate(size).putLong(before).array();
  }

  private long decode(Request request, byte[] response) {
    return hasTables && request.kind != Kind.READ
        ? TableRegisters.decode(response)
        : ByteBuffer.wrap(response).getLong();
  }

  static long after(Kind kind, long value, long number) {
    return switch (kind) {
      case SWAP -> number;
      case SWAP_IF_EVEN -> value % 2 == 0 ? number : value;
      case READ -> value;
    };
  }

  @Override
  public Machine stateMachine() {
    return hasTables ? new TableRegisters() : new MapRegisters(order);
  }

  @Override
  public Request next(RandomGenerator random) {
    int padding = random.nextInt(pick(random, 1, 1, 8, 600));
    int choice = random.nextInt(10);
    Kind kind = choice < 5 ? Kind.SWAP : choice < 6 ? Kind.SWAP_IF_EVEN : Kind.READ;
    long number = random.nextLong(1, Long.MAX_VALUE);
    int way = random.nextInt(4);
    Call call =
        way == 0 ? Call.AT_MOST_ONCE : way == 1 && inSessions ? Call.IN_SESSION : Call.DEFAULT;
    return new Request(kind, random.nextInt(KEYS), number, padding, call);
  }

  private static int pick(RandomGenerator random, int... choices) {
    return choices[random.nextInt(choices.length)];
  }

  @Override
  public CompletableFuture<Long> execute(RaftNode<Machine> node, Request request) {
    if (request.kind == Kind.READ) {
      return node.read(machine -> machine.value(request.key));
    }
    CompletableFuture<byte[]> response =
        switch (request.call) {
          case DEFAULT -> pipeline(node, node::propose, request);
          case IN_SESSION -> proposeInSession(node, request);
          case AT_MOST_ONCE -> propose(new Object(), node::proposeAtMostOnce, request.command());
        };
    return response.thenApply(bytes -> decode(request, bytes));
  }

  /** Sends a request from a process that runs no node. */
  CompletableFuture<Long> execute(RaftClient client, Request request) {
    CompletableFuture<byte[]> response =
        request.kind == Kind.READ
            ? client.read(ByteBuffer.allocate(Integer.BYTES).putInt(request.key).array())
            : pipeline(client, client::propose, request);
    return response.thenApply(bytes -> decode(request, bytes));
  }

  /** Proposes the command behind up to two others, which change no value, without waiting. */
  private CompletableFuture<byte[]> pipeline(
      Object caller, Function<byte[], CompletableFuture<byte[]>> target, Request request) {
    long number = request.number + order.get().callsOf(request.command()).size(); // new in a retry
    for (int i = 0; i < request.number % 3; i++) {
      byte[] filler = new Request(Kind.READ, request.key, number, i, request.call).command();
      propose(caller, target, filler);
    }
    return propose(caller, target, request.command());
  }

  private CompletableFuture<byte[]> propose(
      Object caller, Function<byte[], CompletableFuture<byte[]>> target, byte[] command) {
    CommandOrder calls = order.get();
    calls.proposed(caller, command);
    CompletableFuture<byte[]> response = target.apply(command);
    response.whenComplete((result, failure) -> {
      if (failure instanceof NotExecutedException
          && (!(failure instanceof CommandRejectedException)
              || Failure.EQUAL_COMMAND.equals(failure.getMessage()))) {
        calls.refused(command);
      }
    });
    return response;
  }

  private CompletableFuture<byte[]> proposeInSession(RaftNode<Machine> node, Request request) {
    CompletableFuture<Session> used = session(node);
    return used.thenCompose(session -> pipeline(session, session::propose, request))
        .whenComplete((response, failure) -> onFailure(node, used, failure));
  }

  private CompletableFuture<Session> session(RaftNode<Machine> node) {
    return sessions
        .get()
        .compute(
            node,
            (key, session) ->
                session == null || session.isCompletedExceptionally()
                    ? node.openSession(SESSION)
                    : session);
  }

  /** Replaces a lost session. A late failure of an earlier one does not affect the present one. */
  private void onFailure(
      RaftNode<Machine> node, CompletableFuture<Session> used, Throwable failure) {
    Throwable why = failure instanceof CompletionException e ? e.getCause() : failure;
    if (why instanceof SessionLostException) {
      sessions.get().remove(node, used);
    }
  }

  @Override
  public boolean mayBeOnDisk() {
    return !hasTables;
  }

  @Override
  public void end(RaftNode<Machine> node) {
    CompletableFuture<Session> session = sessions.get().remove(node);
    if (session != null) {
      session.thenAccept(Session::close);
    }
  }

  @Override
  public CompletableFuture<Long> executeByLease(RaftNode<Machine> node, Request request) {
    return request.kind == Kind.READ
        ? node.leaseRead(machine -> machine.value(request.key))
        : execute(node, request);
  }

  @Override
  public Object state(Machine machine) {
    return machine.state();
  }

  /** Called at the end of each run, whose nodes would otherwise remain in memory. */
  @Override
  public Long initial() {
    sessions.remove();
    order.remove();
    return 0L;
  }

  @Override
  public Step<Long, Long> step(Long state, Request request) {
    return new Step<>(after(request.kind, state, request.number), state);
  }

  @Override
  public byte[] command(Request request) {
    return isReadOnly(request) ? null : request.command();
  }

  @Override
  public boolean isReadOnly(Request request) {
    return request.kind == Kind.READ;
  }

  @Override
  public Object key(Request request) {
    return request.key;
  }
}
