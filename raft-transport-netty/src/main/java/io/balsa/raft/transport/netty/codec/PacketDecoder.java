package io.balsa.raft.transport.netty.codec;

import static io.balsa.raft.transport.netty.codec.MalformedDataException.require;

import com.google.protobuf.CodedInputStream;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.model.LogPosition;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Decodes messages between nodes. {@link RecordCodec} reads most packets, and special code reads
 * the frequent ones: entries, their acknowledgements, proposals and outcomes.
 *
 * <ul>
 *   <li>For a malformed message, the decoder throws a {@link MalformedDataException} and never
 *       another exception. The algorithm checks terms and indexes.
 *   <li>The memory of the decoded objects is at most a small multiple of the size of the message.
 * </ul>
 */
public final class PacketDecoder {
  private static final Failure[] FAILURES = Failure.values();

  /** The maximum number of entries, proposals or outcomes in one message. */
  public static final int MAX_ITEMS = 1 << 20;

  /**
   * A decoded message.
   *
   * @param channel the channel of the packet, 0 for none
   * @param packet its packet, or null if this version does not know its type
   */
  public record Decoded(long channel, Packet packet) {}

  private final CodedInputStream in;

  /** The latest entry, proposal or outcome. */
  private final Fields item = new Fields();

  private PacketDecoder(CodedInputStream in) {
    this.in = in;
  }

  /** Decodes a message of at least one byte, without its length field. */
  public static Decoded decode(ByteBuf bytes) throws MalformedDataException {
    return RecordCodec.decode(bytes, in -> new PacketDecoder(in).read());
  }

  private Decoded read() throws IOException {
    long channel = 0;
    Packet packet = null;
    boolean isEmpty = true;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) {
        case (PeerFields.CHANNEL << 3) | MessageWriter.VARINT -> channel = in.readRawVarint64();
        case (PeerFields.MESSAGE << 3) | MessageWriter.LENGTH_DELIMITED -> {
          require(packet == null, "two packets in one message");
          Message message = choice(Message.class);
          packet = message == null ? null : new Packet.Raft(message);
          isEmpty = false;
        }
        case (PeerFields.PACKET << 3) | MessageWriter.LENGTH_DELIMITED -> {
          require(packet == null, "two packets in one message");
          packet = choice(Packet.class);
          isEmpty = false;
        }
        default -> {
          RecordCodec.skip(in, tag);
          isEmpty = false;
        }
      }
    }
    require(!isEmpty, "message without a packet");
    return new Decoded(channel, packet);
  }

  private <C> C choice(Class<C> type) throws IOException {
    int outer = RecordCodec.enter(in);
    C choice = RecordCodec.readChoice(type, in, (chosen, same) -> read(chosen));
    in.popLimit(outer);
    return choice;
  }

  private Object read(Class<?> type) throws IOException {
    if (type == Message.AppendEntries.class) {
      return appendEntries();
    } else if (type == Message.AppendEntriesAccepted.class) {
      long[] numbers = item.read(in, Fields.NONE).numbers;
      return new Message.AppendEntriesAccepted(
          numbers[PeerFields.TERM], numbers[PeerFields.ROUND], numbers[PeerFields.MATCH_INDEX]);
    } else if (type == Packet.Proposals.class) {
      return new Packet.Proposals(items(PeerFields.PROPOSAL_COMMAND, PacketDecoder::proposal));
    } else if (type == Packet.Outcomes.class) {
      return new Packet.Outcomes(items(PeerFields.OUTCOME_RESPONSE, PacketDecoder::outcome));
    }
    require(type != Packet.Raft.class, "a packet uses the reserved field 1");
    return RecordCodec.read(type, in);
  }

  private Message appendEntries() throws IOException {
    long term = 0;
    long round = 0;
    long previousTerm = 0;
    long previousIndex = 0;
    long commitIndex = 0;
    boolean lease = false;
    List<Entry> entries = List.of();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) { // the field number, and 3 bits for the wire type, which is 0 for a number
        case PeerFields.TERM << 3 -> term = numberBefore(entries);
        case PeerFields.ROUND << 3 -> round = numberBefore(entries);
        case PeerFields.PREVIOUS_TERM << 3 -> previousTerm = numberBefore(entries);
        case PeerFields.PREVIOUS_INDEX << 3 -> previousIndex = numberBefore(entries);
        case PeerFields.COMMIT_INDEX << 3 -> commitIndex = numberBefore(entries);
        case (PeerFields.ENTRIES << 3) | MessageWriter.LENGTH_DELIMITED -> {
          if (entries.isEmpty()) {
            entries = new ArrayList<>(capacity());
          }
          require(entries.size() < MAX_ITEMS, "more than " + MAX_ITEMS + " entries");
          entries.add(entry(previousIndex + entries.size() + 1));
        }
        case PeerFields.LEASE << 3 -> lease = in.readRawVarint64() != 0;
        default -> RecordCodec.skip(in, tag);
      }
    }
    boolean isZero = previousTerm == 0 && previousIndex == 0;
    LogPosition previous = isZero ? LogPosition.ZERO : new LogPosition(previousTerm, previousIndex);
    return new Message.AppendEntries(term, round, previous, commitIndex, entries, lease);
  }

  /** Reads a number that must precede the entries, which are numbered while they are read. */
  private long numberBefore(List<Entry> entries) throws IOException {
    require(entries.isEmpty(), "the previous position comes after the entries");
    return in.readRawVarint64();
  }

  /** Returns the initial capacity of a list. It is limited by the bytes that are left. */
  private int capacity() {
    return Math.min(1 + in.getBytesUntilLimit() / 64, MAX_ITEMS);
  }

  private Entry entry(long index) throws IOException {
    long[] numbers = readItem(PeerFields.ENTRY_DATA).numbers;
    require(numbers[PeerFields.ENTRY_TIME] >= 0, "log time exceeds 2^63-1");
    EntryType type = entryType(numbers[PeerFields.ENTRY_TYPE]);
    return new Entry(
        numbers[PeerFields.ENTRY_TERM], index, type, numbers[PeerFields.ENTRY_TIME], item.data);
  }

  private Fields readItem(int dataField) throws IOException {
    int outer = RecordCodec.enter(in);
    item.read(in, dataField);
    in.popLimit(outer);
    return item;
  }

  /** A sender that keeps the rules of docs/internals/releasing.md never sends an unknown type. */
  private static EntryType entryType(long code) {
    EntryType known = code >>> 31 == 0 ? EntryType.ofCode((int) code) : null;
    if (known == null) { // no text is built for each entry
      throw new IllegalArgumentException(
          "unknown entry type %d: this release knows only 0 to %d, so upgrade this node"
              .formatted(code, EntryType.values().length - 1));
    }
    return known;
  }

  private <T> List<T> items(int dataField, Function<Fields, T> create) throws IOException {
    List<T> items = new ArrayList<>(capacity());
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (tag == ((PeerFields.ITEMS << 3) | MessageWriter.LENGTH_DELIMITED)) {
        require(items.size() < MAX_ITEMS, "more than " + MAX_ITEMS + " proposals or outcomes");
        items.add(create.apply(readItem(dataField)));
      } else {
        RecordCodec.skip(in, tag);
      }
    }
    return items;
  }

  private static Packet.Proposal proposal(Fields item) {
    EntryType type = entryType(item.numbers[PeerFields.PROPOSAL_TYPE]);
    if (type != EntryType.COMMAND && type != EntryType.SESSION) {
      throw new IllegalArgumentException("invalid type of a proposal: " + type);
    }
    return new Packet.Proposal(
        item.numbers[PeerFields.PROPOSAL_ID],
        type,
        item.data,
        item.numbers[PeerFields.PROPOSAL_MAX_RESULT_BYTES]);
  }

  private static Packet.Outcome outcome(Fields item) {
    long id = item.numbers[PeerFields.OUTCOME_ID];
    Failure failure = failure(item.numbers[PeerFields.OUTCOME_FAILURE]);
    return new Packet.Outcome(
        id,
        failure,
        item.numbers[PeerFields.OUTCOME_INDEX],
        item.data,
        item.numbers[PeerFields.OUTCOME_OFFSET],
        item.numbers[PeerFields.OUTCOME_RESULT_BYTES],
        item.code);
  }

  /** Returns UNKNOWN for the failures of later releases, and null without a failure. */
  private static Failure failure(long code) {
    if (code == 0) {
      return null;
    }
    boolean isKnown = code > 0 && code <= FAILURES.length;
    return isKnown ? FAILURES[(int) code - 1] : Failure.UNKNOWN;
  }
}
