package io.balsa.raft.transport.netty.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.transport.netty.records.RandomRecords;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses few messages that together show the whole format: each type of message, each field with a
 * value, and each constant in each field that can have it.
 */
final class MessageSamples {
  private static final int SEEDS = 300;
  private static final NodeId N1 = new NodeId("n1");

  /** Random configurations have only plain voters and learners. */
  private static final List<String> CONFIGURATIONS =
      List.of(
          """
          cluster 00000000-0000-0001-0000-000000000002
          voter n1=host:7001 00000000-0000-0003-0000-000000000004 5
          outgoing n2=host:7002
          rejoining n3=host:7003
          """,
          """
          voter n1=host:7001
          learner n2=host:7002
          next-voter n2=host:7002
          next-learner n1=host:7001
          """,
          """
          voter n1=host:7001
          founding n2=host:7002
          invited n3=host:7003
          """);

  private MessageSamples() {}

  static List<Record> all() {
    List<Record> samples = new ArrayList<>(handshakes());
    for (String text : CONFIGURATIONS) {
      Configuration configuration = Configuration.fromBytes(text.getBytes(UTF_8));
      ClientResponse status = new ClientResponse.Status(N1, null, 2, 3, configuration);
      samples.add(new ClientMessage.Response(4, status, 5));
    }
    Set<String> shown = new HashSet<>();
    for (long seed = 0; seed < SEEDS; seed++) {
      for (Record message : random(seed)) {
        if (shown.addAll(features(message))) {
          samples.add(message);
        }
      }
    }
    return samples;
  }

  private static List<Record> handshakes() {
    ProcessId sender = new ProcessId(N1, 77);
    Member target = Member.parse("n2=host:7002");
    List<Record> all = new ArrayList<>();
    all.add(Hello.ofPeer(sender, target, Lane.CONSENSUS));
    all.add(new Hello(2, 3, Hello.PEER, Lane.BULK, target.id(), "host:7002", N1, 77));
    all.add(Hello.ofClient(Hello.CLIENT));
    all.add(Hello.ofClient(Hello.ADMIN));
    all.add(Welcome.accepted(1, sender));
    Stream.of(Refusal.values())
        .filter(refusal -> refusal != Refusal.NONE)
        .forEach(refusal -> all.add(Welcome.refused(refusal, "because")));
    return all;
  }

  private static List<Record> random(long seed) {
    List<Record> all = new ArrayList<>();
    for (Packet packet : RandomRecords.each(Packet.class, seed)) {
      all.add(new PacketDecoder.Decoded(seed, packet));
    }
    all.addAll(RandomRecords.each(ClientMessage.Request.class, seed));
    all.addAll(RandomRecords.each(ClientMessage.Response.class, seed));
    return all;
  }

  private static List<String> features(Record message) {
    List<String> features = new ArrayList<>();
    List<String> setFlags = new ArrayList<>();
    List<String> clearFlags = new ArrayList<>();
    MessageFields.of(message)
        .forEach((path, value) -> {
          String field = path.replaceAll("\\[\\d+]", "");
          boolean isMissing = String.valueOf(value).matches("|0|false|null|PT0S");
          features.add(field + (value instanceof Enum ? value : isMissing));
          if (value instanceof Boolean flag) {
            (flag ? setFlags : clearFlags).add(field);
          }
        });
    // A swap of two flags shows only in a message in which they differ.
    setFlags.forEach(set -> clearFlags.forEach(clear -> features.add(set + clear)));
    return features;
  }
}
