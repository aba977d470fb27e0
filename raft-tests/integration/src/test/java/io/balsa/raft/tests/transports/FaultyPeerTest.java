package io.balsa.raft.tests.transports;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.Transport;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.ForwardingTransport;
import io.balsa.raft.tests.support.TestCluster.Counter;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that proved its identity sends packets that no correct node sends. */
class FaultyPeerTest {
  private static final UUID[] IDS = {null, new UUID(1, 1), new UUID(2, 2)};
  private static final long[] NUMBERS = {0, 0, 1, 1, 2, 3, 7, -1, 1L << 41, Long.MAX_VALUE};

  @TempDir Path dir;
  private SplittableRandom random;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void invalidPacketsDoNotStopTheNode(long seed) throws Exception {
    random = new SplittableRandom(seed);
    MemoryNetwork network = new MemoryNetwork();
    AtomicLong round = new AtomicLong(); // the node ignores responses to other rounds
    ForwardingTransport own =
        new ForwardingTransport(network.transport()) {
          @Override
          public boolean send(ProcessId to, long channel, Packet packet) {
            Message sent = packet instanceof Packet.Raft raft ? raft.message() : null;
            if (sent instanceof Message.PreVote m) {
              round.set(m.round());
            } else if (sent instanceof Message.AppendEntries m) {
              round.set(m.round());
            }
            return super.send(to, channel, packet);
          }
        };
    CompletableFuture<Consumer<Packet>> way = new CompletableFuture<>();
    Transport other =
        new ForwardingTransport(network.transport()) {
          private ProcessId self;

          @Override
          public void start(ProcessId id, String scope, Receiver process) throws IOException {
            self = id;
            super.start(id, scope, process);
          }

          @Override
          public boolean send(ProcessId to, long channel, Packet packet) {
            if (channel == 0) {
              return super.send(to, channel, packet);
            }
            way.complete(forged -> own.receiver().received(self, channel, forged));
            return true;
          }
        };
    try (RaftNode<Counter> node = start("n1", own);
        RaftNode<Counter> peer = start("n2", other)) {
      Consumer<Packet> sender = Await.result(way);
      assertThat(peer.status().live().ok()).isTrue();
      for (int i = 0; i < 2000; i++) {
        Packet packet = (Packet) value(Packet.class);
        if (i % 20 == 0) {
          NodeStatus now = node.status();
          packet = new Packet.Raft(new Message.RequestVoteReply(now.term(), true));
          sender.accept(
              new Packet.Raft(new Message.PreVoteReply(now.term(), round.get(), true, false)));
          sender.accept(
              new Packet.Raft(
                  new Message.AppendEntriesAccepted(now.term(), round.get(), now.lastIndex())));
        }
        if (!(packet instanceof Packet.HostedGroups)) { // it would close the channel
          sender.accept(packet);
        }
        if (i % 10 == 0) {
          node.snapshot().exceptionally(e -> null).join(); // the node has handled the packets
          assertThat(node.status().live().ok()).as("%d: %s", i, packet).isTrue();
        }
      }
    }
  }

  private RaftNode<Counter> start(String id, Transport transport) throws IOException {
    return RaftNode.builder(id, new Counter())
        .members("n1=a:1", "n2=b:1")
        .storage(FileStorage.open(dir.resolve(id)))
        .transport(transport)
        .start();
  }

  private Object value(Type type) throws ReflectiveOperationException {
    if (type instanceof ParameterizedType list) {
      List<Object> items = new ArrayList<>();
      for (int i = random.nextInt(3); i > 0; i--) {
        items.add(value(list.getActualTypeArguments()[0]));
      }
      return items;
    }
    Class<?> c = (Class<?>) type;
    long number = NUMBERS[random.nextInt(NUMBERS.length)];
    if (c == long.class) {
      return number;
    } else if (c == int.class) {
      return (int) number;
    } else if (c == boolean.class) {
      return random.nextBoolean();
    } else if (c == byte[].class) {
      return new byte[random.nextInt(40)];
    } else if (c == String.class) {
      return "text";
    } else if (c == NodeId.class) {
      return random.nextBoolean() ? null : new NodeId("n" + random.nextInt(1, 5));
    } else if (c == UUID.class) {
      return IDS[random.nextInt(IDS.length)];
    } else if (c == Configuration.class) {
      return random.nextBoolean()
          ? Configuration.NONE
          : Configuration.of(List.of(Member.parse("n2=b:1")));
    } else if (c.isEnum()) {
      return c.getEnumConstants()[random.nextInt(c.getEnumConstants().length)];
    } else if (c.isSealed()) {
      Class<?>[] choices =
          Stream.of(c.getPermittedSubclasses())
              .flatMap(kind ->
                  kind.isSealed() ? Stream.of(kind.getPermittedSubclasses()) : Stream.of(kind))
              .toArray(Class<?>[]::new);
      Class<?> choice = choices[random.nextInt(choices.length)];
      return value(choice == Message.EarlierAcknowledgement.class ? choices[0] : choice);
    }
    if (c == Packet.Proposal.class) { // the decoder refuses the other types
      EntryType allowed = random.nextBoolean() ? EntryType.COMMAND : EntryType.SESSION;
      int shortest = allowed == EntryType.COMMAND ? Long.BYTES : 0; // or the counter throws
      return new Packet.Proposal(number, allowed, new byte[shortest + random.nextInt(40)], 0);
    }
    return c == Message.AppendEntries.class ? appendEntries() : record(c);
  }

  /** The decoder numbers the entries. */
  private Message appendEntries() throws ReflectiveOperationException {
    Message.AppendEntries m = (Message.AppendEntries) record(Message.AppendEntries.class);
    List<Entry> entries = new ArrayList<>();
    for (Entry entry : m.entries()) {
      long index = m.previous().index() + entries.size() + 1;
      entries.add(new Entry(entry.term(), index, entry.type(), entry.time(), entry.data()));
    }
    return m.withEntries(entries);
  }

  private Object record(Class<?> type) throws ReflectiveOperationException {
    RecordComponent[] components = type.getRecordComponents();
    Class<?>[] types = Stream.of(components).map(RecordComponent::getType).toArray(Class[]::new);
    while (true) {
      Object[] values = new Object[components.length];
      for (int i = 0; i < values.length; i++) {
        values[i] = value(components[i].getGenericType());
      }
      try {
        return type.getDeclaredConstructor(types).newInstance(values);
      } catch (InvocationTargetException e) {
        continue; // the decoder refuses these values, too
      }
    }
  }
}
