package io.balsa.raft.comparison;

import io.balsa.raft.comparison.MicroRaftCodec.Endpoint;
import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStoreSerializer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Encodes the records that MicroRaft stores. */
final class MicroRaftSerializer implements RaftStoreSerializer {
  private interface Writer<T> {
    void write(DataOutputStream out, T value) throws IOException;
  }

  private interface Reader<T> {
    T read(DataInputStream in) throws IOException;
  }

  private record Codec<T>(Writer<T> writer, Reader<T> reader) implements Serializer<T> {
    @Override
    public byte[] serialize(T value) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream(320);
      try {
        writer.write(new DataOutputStream(bytes), value);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return bytes.toByteArray();
    }

    @Override
    public T deserialize(byte[] bytes) {
      try {
        return reader.read(new DataInputStream(new ByteArrayInputStream(bytes)));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public Serializer<RaftGroupMembersView> raftGroupMembersViewSerializer() {
    return new Codec<>(MicroRaftCodec::writeMembers, MicroRaftCodec::readMembers);
  }

  @Override
  public Serializer<RaftEndpoint> raftEndpointSerializer() {
    return new Codec<>(
        (out, endpoint) -> out.writeInt(MicroRaftCodec.id(endpoint)),
        in -> new Endpoint(in.readInt()));
  }

  @Override
  public Serializer<LogEntry> logEntrySerializer() {
    return new Codec<>(MicroRaftCodec::writeEntry, MicroRaftCodec::readEntry);
  }

  @Override
  public Serializer<SnapshotChunk> snapshotChunkSerializer() {
    return new Codec<>(MicroRaftCodec::writeChunk, MicroRaftCodec::readChunk);
  }

  @Override
  public Serializer<RaftEndpointPersistentState> raftEndpointPersistentStateSerializer() {
    return new Codec<>(
        (out, state) -> {
          out.writeInt(MicroRaftCodec.id(state.getLocalEndpoint()));
          out.writeBoolean(state.isVoting());
        },
        in ->
            MicroRaftCodec.FACTORY
                .createRaftEndpointPersistentStateBuilder()
                .setLocalEndpoint(new Endpoint(in.readInt()))
                .setVoting(in.readBoolean())
                .build());
  }

  @Override
  public Serializer<RaftTermPersistentState> raftTermPersistentState() {
    return new Codec<>(
        (out, state) -> {
          out.writeInt(state.getTerm());
          out.writeInt(state.getVotedFor() == null ? -1 : MicroRaftCodec.id(state.getVotedFor()));
        },
        in -> {
          var state =
              MicroRaftCodec.FACTORY.createRaftTermPersistentStateBuilder().setTerm(in.readInt());
          int vote = in.readInt();
          return state.setVotedFor(vote < 0 ? null : new Endpoint(vote)).build();
        });
  }
}
