package io.balsa.raft.examples.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.LeaderTask;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.jackson.JsonCodec;
import io.balsa.raft.table.Table;
import io.balsa.raft.table.TableStateMachine;
import io.balsa.raft.testkit.MemoryCluster;
import io.balsa.raft.testkit.internal.Await;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OutboxTest {
  sealed interface Command {}

  record Mail(long id) implements Command {}

  record Sent(long id) implements Command {}

  static class Shop extends TableStateMachine<Command, Mail> {
    static final RequestCodec<Command, Mail> CODEC = JsonCodec.of(Command.class, Mail.class);

    final Table<Long, Mail> outbox = table("outbox", Long.class, Mail.class);

    Shop() {
      super(CODEC);
    }

    @Override
    public Mail execute(CommandContext context, Command command) {
      return switch (command) {
        case Mail mail -> outbox.put(mail.id, mail);
        case Sent sent -> outbox.remove(sent.id);
      };
    }
  }

  // docs/guides/listeners.md begins
  void sendMails(RaftNode<Shop> node, Consumer<Mail> mailer) throws Exception {
    RaftNode<Shop> waiting = node.withTimeout(Duration.ofDays(7)); // then the task restarts
    while (true) {
      Mail mail =
          waiting.readWhen("outbox", shop -> shop.outbox.view().firstEntry()).get().getValue();
      mailer.accept(mail);
      Shop.CODEC.send(new Sent(mail.id()), node::propose).get(); // removes it from the outbox
    }
  }

  // docs/guides/listeners.md ends

  private static void sendMailsWithJoin(RaftNode<Shop> node, Consumer<Mail> mailer) {
    while (true) {
      try {
        Mail mail =
            node.readWhen("outbox", shop -> shop.outbox.view().firstEntry()).join().getValue();
        mailer.accept(mail);
        Shop.CODEC.send(new Sent(mail.id()), node::propose).join();
      } catch (RuntimeException _) {
        // tries again, as after a timeout
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void formerLeaderSendsNoMail(boolean joins) {
    Set<Long> runningTerms = ConcurrentHashMap.newKeySet();
    List<Mail> sent = new CopyOnWriteArrayList<>();
    try (var cluster = MemoryCluster.start(Shop::new)) {
      for (RaftNode<Shop> node : cluster.nodes()) {
        node.addListener(
            new LeaderTask(term -> {
              runningTerms.add(term);
              try {
                if (joins) {
                  sendMailsWithJoin(node, sent::add);
                } else {
                  sendMails(node, sent::add);
                }
              } finally {
                runningTerms.remove(term);
              }
            }));
      }
      RaftNode<Shop> node = cluster.leader();
      send(node, new Mail(1));
      long term = node.status().term();
      node.transferLeadership().join();
      Await.until("the former leader's task ends", () -> !runningTerms.contains(term));
      send(node, new Mail(2));
      assertThat(sent).containsOnly(new Mail(1), new Mail(2));
    }
    Await.until("the task ends with its node", runningTerms::isEmpty);
  }

  private static void send(RaftNode<Shop> node, Mail mail) {
    Shop.CODEC.send(mail, node::propose).join();
    node.readWhen("outbox", shop -> shop.outbox.size() == 0 ? true : null).join();
  }
}
