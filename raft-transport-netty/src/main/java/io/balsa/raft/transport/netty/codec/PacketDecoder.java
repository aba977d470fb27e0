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
        case (1 << 3) | MessageWriter.VARINT -> channel = in.readRawVarint64();
        case (OutboundPacket.MESSAGE << 3) | MessageWriter.LENGTH_DELIMITED -> {
          require(packet == null, "two packets in one message");
          Message message = choice(Message.class);
          packet = message == null ? null : new Packet.Raft(message);
          isEmpty = false;
        }
        case (OutboundPacket.PACKET << 3) | MessageWriter.LENGTH_DELIMITED -> {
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
      long[] numbers = item.read(in, 0).numbers;
      return new Message.AppendEntriesAccepted(numbers[1], numbers[2], numbers[3]);
    } else if (type == Packet.Proposals.class) {
      return new Packet.Proposals(items(3, PacketDecoder::proposal));
    } else if (type == Packet.Outcomes.class) {
      return new Packet.Outcomes(items(4, PacketDecoder::outcome));
    }
    require(type != Packet.Raft.class, "a packet uses the reserved field 1");
    return RecordCodec.read(type, in);
  }

  private Message appendEntries() throws IOException {
    long[] n = new long[5];
    boolean lease = false;
    List<Entry> entries = List.of();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) {
        case 1 << 3, 2 << 3, 3 << 3, 4 << 3, 5 << 3 -> {
          require(entries.isEmpty(), "the previous position comes after the entries");
          n[(tag >>> 3) - 1] = in.readRawVarint64();
        }
        case (6 << 3) | MessageWriter.LENGTH_DELIMITED -> {
          if (entries.isEmpty()) {
            entries = new ArrayList<>(capacity());
          }
          require(entries.size() < MAX_ITEMS, "more than " + MAX_ITEMS + " entries");
          entries.add(entry(n[3] + entries.size() + 1));
        }
        case 7 << 3 -> lease = in.readRawVarint64() != 0;
        default -> RecordCodec.skip(in, tag);
      }
    }
    LogPosition previous = n[2] == 0 && n[3] == 0 ? LogPosition.ZERO : new LogPosition(n[2], n[3]);
    return new Message.AppendEntries(n[0], n[1], previous, n[4], entries, lease);
  }

  /** Returns the initial capacity of a list. It is limited by the bytes that are left. */
  private int capacity() {
    return Math.min(1 + in.getBytesUntilLimit() / 64, MAX_ITEMS);
  }

  private Entry entry(long index) throws IOException {
    long[] numbers = readItem(3).numbers;
    require(numbers[4] >= 0, "log time exceeds 2^63-1");
    return new Entry(numbers[1], index, entryType(numbers[2]), numbers[4], item.data);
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
      if (tag == ((1 << 3) | MessageWriter.LENGTH_DELIMITED)) {
        require(items.size() < MAX_ITEMS, "more than " + MAX_ITEMS + " proposals or outcomes");
        items.add(create.apply(readItem(dataField)));
      } else {
        RecordCodec.skip(in, tag);
      }
    }
    return items;
  }

  private static Packet.Proposal proposal(Fields item) {
    EntryType type = entryType(item.numbers[2]);
    if (type != EntryType.COMMAND && type != EntryType.SESSION) {
      throw new IllegalArgumentException("invalid type of a proposal: " + type);
    }
    return new Packet.Proposal(item.numbers[1], type, item.data);
  }

  private static Packet.Outcome outcome(Fields item) {
    return new Packet.Outcome(
        item.numbers[1], failure(item.numbers[2]), item.numbers[3], item.data);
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
