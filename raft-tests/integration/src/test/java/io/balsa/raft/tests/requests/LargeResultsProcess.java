package io.balsa.raft.tests.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.Staleness;
import io.balsa.raft.StateMachine;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** A member for {@link LargeResultsIT}. Each line of its input starts a flood of local callers. */
final class LargeResultsProcess implements StateMachine {
  static final int LARGE = 900 << 10;
  static final int SMALL = 1 << 10;

  /** The number of commands with large results. Each one wakes the waiting queries. */
  private long executed;

  /** Returns a command or query. The query has no result before so many large commands. */
  static byte[] request(int resultBytes, long minExecuted) {
    return ByteBuffer.allocate(12).putInt(resultBytes).putLong(minExecuted).array();
  }

  static long executed(RaftGroup group) {
    return ByteBuffer.wrap(group.read(request(SMALL, 0)).join()).getLong();
  }

  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    byte[] result = query(command);
    if (result.length == LARGE) {
      executed++;
      context.changed("executed");
    }
    return result;
  }

  @Override
  public byte[] query(byte[] query) {
    ByteBuffer request = ByteBuffer.wrap(query);
    return executed < request.getLong(4)
        ? null
        : ByteBuffer.allocate(request.getInt(0)).putLong(executed).array();
  }

  @Override
  public SnapshotWriter snapshot() {
    long image = executed;
    return out -> new DataOutputStream(out).writeLong(image);
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    executed = new DataInputStream(snapshot).readLong();
  }

  enum Outcome {
    SUCCEEDED,
    NOT_EXECUTED,
    MAYBE_EXECUTED;

    /** The new future does not keep the result. */
    static CompletableFuture<Outcome> of(CompletableFuture<?> request) {
      return request.handle((result, failure) -> failure == null ? SUCCEEDED : of(failure));
    }

    private static Outcome of(Throwable failure) {
      Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
      return ((RaftException) cause).mayBeExecuted() ? MAYBE_EXECUTED : NOT_EXECUTED;
    }
  }

  enum Flood {
    READS,
    STALE_READS,
    WAITING_QUERIES,
    COMMANDS,
    COMMANDS_WITHOUT_SESSION;

    /** Starts all requests at once, and waits for their ends. The callers take turns. */
    List<Outcome> run(List<? extends RaftGroup> callers, int requests) {
      long next = executed(callers.get(0)) + 1;
      RaftGroup waker = callers.get(0).withTimeout(LargeResultsIT.MINUTE);
      if (this == WAITING_QUERIES) {
        // A full queue refuses a new session, but an open session repeats its commands.
        waker.propose(request(SMALL, 0)).join();
      }
      List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
      for (int i = 0; i < requests; i++) {
        outcomes.add(Outcome.of(start(callers.get(i % callers.size()), next)));
      }
      if (this == WAITING_QUERIES) {
        // These reads follow the queries. They can meet a full queue of requests.
        callers.forEach(caller -> Outcome.of(caller.read(request(SMALL, 0))).join());
        assertThat(Outcome.of(waker.propose(request(LARGE, 0))).join())
            .as("the command that wakes the queries")
            .isNotEqualTo(Outcome.NOT_EXECUTED);
      }
      return outcomes.stream().map(CompletableFuture::join).toList();
    }

    CompletableFuture<?> start(RaftGroup caller, long next) {
      byte[] request = request(LARGE, 0);
      return switch (this) {
        case READS -> caller.read(request);
        case STALE_READS -> caller.staleRead(Staleness.any(), request);
        case WAITING_QUERIES ->
            caller.withTimeout(LargeResultsIT.MINUTE).readWhen("executed", request(LARGE, next));
        case COMMANDS -> caller.propose(request);
        case COMMANDS_WITHOUT_SESSION -> ((RaftNode<?>) caller).proposeAtMostOnce(request);
      };
    }
  }

  /** Arguments: "node" or "host", the directory, the position among the members, the members. */
  public static void main(String[] args) {
    try {
      List<String> members = List.of(args).subList(3, args.length);
      String self = members.get(Integer.parseInt(args[2]));
      RaftNode<?> node = start(args[0].equals("host"), Path.of(args[1]), self, members);
      node.ready().join();
      System.out.println("ready");
      for (Scanner in = new Scanner(System.in, StandardCharsets.UTF_8); in.hasNextLine(); ) {
        String line = in.nextLine();
        if (!line.isEmpty()) {
          Flood.valueOf(line).run(List.of(node), 5_000);
        }
        executed(node.withTimeout(LargeResultsIT.MINUTE));
        System.out.println("ready");
      }
    } catch (Throwable e) {
      e.printStackTrace(System.out);
    }
    Runtime.getRuntime().halt(0);
  }

  private static RaftNode<?> start(
      boolean isHost, Path directory, String self, List<String> members) throws IOException {
    String id = self.substring(0, self.indexOf('='));
    NettyTransport transport = NettyTransport.insecure(self.substring(id.length() + 1));
    if (!isHost) {
      return RaftNode.builder(id, new LargeResultsProcess())
          .members(members)
          .storage(FileStorage.open(directory))
          .transport(transport)
          .start();
    }
    CompletableFuture<RaftNode<?>> opened = new CompletableFuture<>();
    RaftHost<?> host =
        RaftHost.builder(id, group -> new LargeResultsProcess())
            .onOpen((group, node) -> opened.complete(node))
            .storage(FileHostStorage.open(directory))
            .transport(transport)
            .start();
    return self.equals(members.get(0)) ? host.createGroup("default", members) : opened.join();
  }
}
