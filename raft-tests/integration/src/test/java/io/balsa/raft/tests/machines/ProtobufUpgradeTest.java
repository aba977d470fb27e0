package io.balsa.raft.tests.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.Value;
import io.balsa.raft.CommandContext;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.TypedStateMachine;
import io.balsa.raft.UnknownCommandException;
import io.balsa.raft.protobuf.ProtobufCodec;
import io.balsa.raft.testkit.MemoryCluster;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

/** A caller of the next release sends a new case of the commands too early. */
class ProtobufUpgradeTest {
  /** {@code Value} stands for a generated command with a oneof. */
  private static final RequestCodec<Value, Value> CODEC =
      ProtobufCodec.of(Value.getDefaultInstance(), Value.getDefaultInstance());

  private static final class Echo implements TypedStateMachine<Value, Value> {
    @Override
    public RequestCodec<Value, Value> codec() {
      return CODEC;
    }

    @Override
    public Value execute(CommandContext context, Value command) {
      if (!command.hasStringValue()) {
        throw new UnknownCommandException("kind " + command.getKindCase());
      }
      return command;
    }

    @Override
    public SnapshotWriter snapshot() {
      return _ -> {};
    }

    @Override
    public void restore(InputStream snapshot) {}
  }

  @Test
  void leaderRefusesEachAttemptAndTheClusterContinues() {
    Value known = Value.newBuilder().setStringValue("put").build();
    var newCase = UnknownFieldSet.Field.newBuilder().addLengthDelimited(known.toByteString());
    Value next =
        Value.newBuilder()
            .setUnknownFields(UnknownFieldSet.newBuilder().addField(7, newCase.build()).build())
            .build();
    try (MemoryCluster<Echo> cluster = MemoryCluster.start(Echo::new)) {
      RaftNode<Echo> node = cluster.leader();
      for (int attempt = 0; attempt < 3; attempt++) {
        assertThatThrownBy(CODEC.send(next, node::propose)::join)
            .cause()
            .isInstanceOfSatisfying(
                NotExecutedException.class, refusal -> assertThat(refusal.isPermanent()).isTrue())
            .hasMessageContaining("google.protobuf.Value has no field 7");
        assertThat(CODEC.send(known, node::propose).join()).isEqualTo(known);
      }
    }
  }
}
