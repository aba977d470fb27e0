package io.balsa.raft.comparison;

import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;

/** Encodes the messages of MicroRaft, which has no encoding of its own. */
final class MicroRaftCodec {
  static final RaftModelFactory FACTORY = new DefaultRaftModelFactory();
  static final String GROUP = "comparison";

  /** The first command of each term. */
  static final String NEW_TERM = "new term";

  private MicroRaftCodec() {}

  record Endpoint(Integer id) implements RaftEndpoint {
    @Override
    public Object getId() {
      return id;
    }
  }

  static int id(RaftEndpoint endpoint) {
    return ((Endpoint) endpoint).id();
  }

  private static void writeHeader(DataOutputStream out, int type, RaftMessage message)
      throws IOException {
    out.writeByte(type);
    out.writeInt(id(message.getSender()));
    out.writeInt(message.getTerm());
  }

  private static void writeNumbers(DataOutputStream out, long... numbers) throws IOException {
    for (long number : numbers) {
      out.writeLong(number);
    }
  }

  static void write(DataOutputStream out, RaftMessage message) throws IOException {
    if (message instanceof AppendEntriesRequest m) {
      writeHeader(out, 1, m);
      writeNumbers(out, m.getPreviousLogTerm(), m.getPreviousLogIndex(), m.getCommitIndex());
      writeNumbers(out, m.getQuerySequenceNumber(), m.getFlowControlSequenceNumber());
      out.writeInt(m.getLogEntries().size());
      for (LogEntry entry : m.getLogEntries()) {
        writeEntry(out, entry);
      }
    } else if (message instanceof AppendEntriesSuccessResponse m) {
      writeHeader(out, 2, m);
      writeNumbers(
          out, m.getLastLogIndex(), m.getQuerySequenceNumber(), m.getFlowControlSequenceNumber());
    } else if (message instanceof AppendEntriesFailureResponse m) {
      writeHeader(out, 3, m);
      writeNumbers(
          out,
          m.getExpectedNextIndex(),
          m.getQuerySequenceNumber(),
          m.getFlowControlSequenceNumber());
    } else if (message instanceof InstallSnapshotRequest m) {
      writeHeader(out, 4, m);
      writeSnapshotRequest(out, m);
    } else if (message instanceof InstallSnapshotResponse m) {
      writeHeader(out, 5, m);
      writeNumbers(out, m.getSnapshotIndex(), m.getRequestedSnapshotChunkIndex());
      writeNumbers(out, m.getQuerySequenceNumber(), m.getFlowControlSequenceNumber());
    } else {
      writeVote(out, message);
    }
  }

  private static void writeVote(DataOutputStream out, RaftMessage message) throws IOException {
    if (message instanceof VoteRequest m) {
      writeHeader(out, 6, m);
      writeNumbers(out, m.getLastLogTerm(), m.getLastLogIndex(), m.isSticky() ? 1 : 0);
    } else if (message instanceof VoteResponse m) {
      writeHeader(out, 7, m);
      out.writeBoolean(m.isGranted());
    } else if (message instanceof PreVoteRequest m) {
      writeHeader(out, 8, m);
      writeNumbers(out, m.getLastLogTerm(), m.getLastLogIndex());
    } else if (message instanceof PreVoteResponse m) {
      writeHeader(out, 9, m);
      out.writeBoolean(m.isGranted());
    } else {
      throw new IOException("unknown message: " + message);
    }
  }

  private static void writeSnapshotRequest(DataOutputStream out, InstallSnapshotRequest m)
      throws IOException {
    out.writeBoolean(m.isSenderLeader());
    writeNumbers(out, m.getSnapshotTerm(), m.getSnapshotIndex(), m.getTotalSnapshotChunkCount());
    writeNumbers(out, m.getQuerySequenceNumber(), m.getFlowControlSequenceNumber());
    writeEndpoints(out, m.getSnapshottedMembers());
    writeMembers(out, m.getGroupMembersView());
    out.writeBoolean(m.getSnapshotChunk() != null);
    if (m.getSnapshotChunk() != null) {
      writeChunk(out, m.getSnapshotChunk());
    }
  }

  static RaftMessage read(DataInputStream in) throws IOException {
    int type = in.readByte();
    RaftEndpoint sender = new Endpoint(in.readInt());
    int term = in.readInt();
    return switch (type) {
      case 1 -> readAppendEntries(in, sender, term);
      case 2 ->
          FACTORY
              .createAppendEntriesSuccessResponseBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setLastLogIndex(in.readLong())
              .setQuerySequenceNumber(in.readLong())
              .setFlowControlSequenceNumber(in.readLong())
              .build();
      case 3 ->
          FACTORY
              .createAppendEntriesFailureResponseBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setExpectedNextIndex(in.readLong())
              .setQuerySequenceNumber(in.readLong())
              .setFlowControlSequenceNumber(in.readLong())
              .build();
      case 4 -> readSnapshotRequest(in, sender, term);
      case 5 ->
          FACTORY
              .createInstallSnapshotResponseBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setSnapshotIndex(in.readLong())
              .setRequestedSnapshotChunkIndex((int) in.readLong())
              .setQuerySequenceNumber(in.readLong())
              .setFlowControlSequenceNumber(in.readLong())
              .build();
      default -> readVote(in, type, sender, term);
    };
  }

  private static RaftMessage readAppendEntries(DataInputStream in, RaftEndpoint sender, int term)
      throws IOException {
    var request =
        FACTORY
            .createAppendEntriesRequestBuilder()
            .setGroupId(GROUP)
            .setSender(sender)
            .setTerm(term)
            .setPreviousLogTerm((int) in.readLong())
            .setPreviousLogIndex(in.readLong())
            .setCommitIndex(in.readLong())
            .setQuerySequenceNumber(in.readLong())
            .setFlowControlSequenceNumber(in.readLong());
    int size = in.readInt();
    List<LogEntry> entries = new ArrayList<>(size);
    for (int i = 0; i < size; i++) {
      entries.add(readEntry(in));
    }
    return request.setLogEntries(entries).build();
  }

  private static RaftMessage readSnapshotRequest(DataInputStream in, RaftEndpoint sender, int term)
      throws IOException {
    return FACTORY
        .createInstallSnapshotRequestBuilder()
        .setGroupId(GROUP)
        .setSender(sender)
        .setTerm(term)
        .setSenderLeader(in.readBoolean())
        .setSnapshotTerm((int) in.readLong())
        .setSnapshotIndex(in.readLong())
        .setTotalSnapshotChunkCount((int) in.readLong())
        .setQuerySequenceNumber(in.readLong())
        .setFlowControlSequenceNumber(in.readLong())
        .setSnapshottedMembers(readEndpoints(in))
        .setGroupMembersView(readMembers(in))
        .setSnapshotChunk(in.readBoolean() ? readChunk(in) : null)
        .build();
  }

  private static RaftMessage readVote(DataInputStream in, int type, RaftEndpoint sender, int term)
      throws IOException {
    return switch (type) {
      case 6 ->
          FACTORY
              .createVoteRequestBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setLastLogTerm((int) in.readLong())
              .setLastLogIndex(in.readLong())
              .setSticky(in.readLong() == 1)
              .build();
      case 7 ->
          FACTORY
              .createVoteResponseBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setGranted(in.readBoolean())
              .build();
      case 8 ->
          FACTORY
              .createPreVoteRequestBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setLastLogTerm((int) in.readLong())
              .setLastLogIndex(in.readLong())
              .build();
      case 9 ->
          FACTORY
              .createPreVoteResponseBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setGranted(in.readBoolean())
              .build();
      default -> throw new IOException("unknown type of message: " + type);
    };
  }

  private static void writeOperation(DataOutputStream out, Object operation) throws IOException {
    if (operation instanceof byte[] bytes) {
      out.writeInt(bytes.length);
      out.write(bytes);
    } else {
      out.writeInt(-1);
    }
  }

  private static Object readOperation(DataInputStream in) throws IOException {
    int length = in.readInt();
    return length < 0 ? NEW_TERM : in.readNBytes(length);
  }

  static void writeEntry(DataOutputStream out, LogEntry entry) throws IOException {
    out.writeLong(entry.getIndex());
    out.writeInt(entry.getTerm());
    writeOperation(out, entry.getOperation());
  }

  static LogEntry readEntry(DataInputStream in) throws IOException {
    return FACTORY
        .createLogEntryBuilder()
        .setIndex(in.readLong())
        .setTerm(in.readInt())
        .setOperation(readOperation(in))
        .build();
  }

  static void writeChunk(DataOutputStream out, SnapshotChunk chunk) throws IOException {
    out.writeLong(chunk.getIndex());
    out.writeInt(chunk.getTerm());
    writeOperation(out, chunk.getOperation());
    out.writeInt(chunk.getSnapshotChunkIndex());
    out.writeInt(chunk.getSnapshotChunkCount());
    writeMembers(out, chunk.getGroupMembersView());
  }

  static SnapshotChunk readChunk(DataInputStream in) throws IOException {
    return FACTORY
        .createSnapshotChunkBuilder()
        .setIndex(in.readLong())
        .setTerm(in.readInt())
        .setOperation(readOperation(in))
        .setSnapshotChunkIndex(in.readInt())
        .setSnapshotChunkCount(in.readInt())
        .setGroupMembersView(readMembers(in))
        .build();
  }

  static void writeMembers(DataOutputStream out, RaftGroupMembersView view) throws IOException {
    out.writeLong(view.getLogIndex());
    writeEndpoints(out, view.getMembers());
    writeEndpoints(out, view.getVotingMembers());
  }

  static RaftGroupMembersView readMembers(DataInputStream in) throws IOException {
    return FACTORY
        .createRaftGroupMembersViewBuilder()
        .setLogIndex(in.readLong())
        .setMembers(readEndpoints(in))
        .setVotingMembers(readEndpoints(in))
        .build();
  }

  private static void writeEndpoints(DataOutputStream out, Collection<RaftEndpoint> endpoints)
      throws IOException {
    out.writeInt(endpoints.size());
    for (RaftEndpoint endpoint : endpoints) {
      out.writeInt(id(endpoint));
    }
  }

  private static Collection<RaftEndpoint> readEndpoints(DataInputStream in) throws IOException {
    int size = in.readInt();
    Collection<RaftEndpoint> endpoints = new LinkedHashSet<>();
    for (int i = 0; i < size; i++) {
      endpoints.add(new Endpoint(in.readInt()));
    }
    return endpoints;
  }
}
