package io.balsa.raft.transport.netty.codec;

import io.balsa.raft.core.Message;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.internal.protocol.Packet;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A packet on its way to a connection. Entries, proposals and outcomes are encoded when the
 * connection sends them, so that their data is copied at most once. All other packets are encoded
 * in advance.
 */
public final class OutboundPacket {
  /** The size of the length field before a packet, in bytes. */
  public static final int LENGTH_BYTES = 4;

  /** The maximum size of all fields around the items. */
  private static final int MAX_HEAD = 96;

  /** The maximum size of an item without its data. */
  private static final int MAX_ITEM_HEAD = 64;

  private final long channel;
  private final Packet packet;
  private final List<?> items;
  private final ByteBuffer encoded;
  private final long maxSize;

  /**
   * Prepares a packet.
   *
   * @param channel the channel of the packet, 0 for none
   * @throws IllegalArgumentException if its entries are not consecutive
   */
  public OutboundPacket(long channel, Packet packet) {
    this.channel = channel;
    this.packet = packet;
    this.items = itemsOf(packet);
    if (items.isEmpty()) {
      MessageWriter out = new MessageWriter();
      writeMessage(out);
      encoded = out.written();
      maxSize = encoded.remaining();
    } else {
      encoded = null;
      long size = MAX_HEAD;
      for (int i = 0; i < items.size(); i++) {
        size += MAX_ITEM_HEAD + dataOf(items.get(i)).length;
        size += items.get(i) instanceof Packet.Outcome o ? 3L * o.code().length() : 0; // in UTF-8
      }
      maxSize = size;
    }
  }

  private static List<?> itemsOf(Packet packet) {
    if (packet instanceof Packet.Raft raft && raft.message() instanceof Message.AppendEntries m) {
      requireConsecutive(m.previous().index(), m.entries());
      return m.entries();
    } else if (packet instanceof Packet.Proposals p) {
      return p.proposals();
    }
    return packet instanceof Packet.Outcomes o ? o.outcomes() : List.of();
  }

  /** The receiver numbers the entries, because a packet does not contain their indexes. */
  private static void requireConsecutive(long index, List<Entry> entries) {
    for (int i = 0; i < entries.size(); i++) {
      if (entries.get(i).index() != index + i + 1) {
        throw new IllegalArgumentException(
            "entries must be consecutive: got %s in place of index %d"
                .formatted(entries.get(i).position(), index + i + 1));
      }
    }
  }

  private static byte[] dataOf(Object item) {
    if (item instanceof Entry e) {
      return e.data();
    }
    return item instanceof Packet.Proposal p ? p.command() : ((Packet.Outcome) item).response();
  }

  /**
   * Returns the connection (lane) on which the packet travels. A heartbeat is an AppendEntries
   * message without entries.
   */
  public Lane lane() {
    return items.isEmpty() && !(packet instanceof Packet.SnapshotChunk)
        ? Lane.CONSENSUS
        : Lane.BULK;
  }

  /** Returns the size of the packet with its length field, or slightly more. */
  public long maxSize() {
    return maxSize;
  }

  /** Returns the size of packets with their length fields, or slightly more. */
  public static int maxSize(List<OutboundPacket> packets) {
    int size = 0;
    for (OutboundPacket packet : packets) {
      size = Math.toIntExact(size + packet.maxSize);
    }
    return size;
  }

  /**
   * Encodes packets with their length fields. The result needs no release.
   *
   * @param buffer holds the result, except for large entries, unless it is too small
   */
  public static ByteBuf encode(List<OutboundPacket> packets, ByteBuffer buffer) {
    MessageWriter out = new MessageWriter(buffer);
    for (int i = packets.size() - 1; i >= 0; i--) {
      packets.get(i).writeTo(out);
    }
    return Unpooled.wrappedBuffer(out.finish());
  }

  private void writeTo(MessageWriter out) {
    if (encoded == null) {
      writeMessage(out);
    } else {
      out.bytes(encoded);
    }
  }

  private void writeMessage(MessageWriter out) {
    int end = out.size();
    if (packet instanceof Packet.Raft raft) {
      RecordCodec.writeChoice(out, Message.class, (Record) raft.message(), OutboundPacket::write);
      out.head(PeerFields.MESSAGE, end);
    } else {
      RecordCodec.writeChoice(out, Packet.class, (Record) packet, OutboundPacket::write);
      out.head(PeerFields.PACKET, end);
    }
    out.number(PeerFields.CHANNEL, channel);
    out.fixed32(out.size() - end);
  }

  private static void write(MessageWriter out, Record content) {
    if (content instanceof Message.AppendEntries m) {
      out.number(PeerFields.LEASE, m.lease() ? 1 : 0);
      writeItems(out, PeerFields.ENTRIES, m.entries());
      out.number(PeerFields.COMMIT_INDEX, m.commitIndex());
      out.number(PeerFields.PREVIOUS_INDEX, m.previous().index());
      out.number(PeerFields.PREVIOUS_TERM, m.previous().term());
      out.number(PeerFields.ROUND, m.round());
      out.number(PeerFields.TERM, m.term());
    } else if (content instanceof Message.AppendEntriesAccepted m) {
      out.number(PeerFields.MATCH_INDEX, m.matchIndex());
      out.number(PeerFields.ROUND, m.round());
      out.number(PeerFields.TERM, m.term());
    } else if (content instanceof Packet.Proposals p) {
      writeItems(out, PeerFields.ITEMS, p.proposals());
    } else if (content instanceof Packet.Outcomes o) {
      writeItems(out, PeerFields.ITEMS, o.outcomes());
    } else {
      RecordCodec.write(out, content);
    }
  }

  private static void writeItems(MessageWriter out, int field, List<?> items) {
    for (int i = items.size() - 1; i >= 0; i--) {
      int end = out.size();
      writeItem(out, items.get(i));
      out.head(field, end);
    }
  }

  private static void writeItem(MessageWriter out, Object item) {
    if (item instanceof Entry e) {
      out.number(PeerFields.ENTRY_TIME, e.time());
      out.sharedData(PeerFields.ENTRY_DATA, e.data());
      out.number(PeerFields.ENTRY_TYPE, e.type().code());
      out.number(PeerFields.ENTRY_TERM, e.term());
    } else if (item instanceof Packet.Proposal p) {
      out.number(PeerFields.PROPOSAL_MAX_RESULT_BYTES, p.maxResultBytes());
      out.data(PeerFields.PROPOSAL_COMMAND, p.command());
      out.number(PeerFields.PROPOSAL_TYPE, p.type().code());
      out.number(PeerFields.PROPOSAL_ID, p.id());
    } else {
      Packet.Outcome o = (Packet.Outcome) item;
      if (!o.code().isEmpty()) {
        out.data(PeerFields.OUTCOME_CODE, o.code().getBytes(StandardCharsets.UTF_8));
      }
      out.number(PeerFields.OUTCOME_RESULT_BYTES, o.resultBytes());
      out.number(PeerFields.OUTCOME_OFFSET, o.offset());
      out.data(PeerFields.OUTCOME_RESPONSE, o.response());
      out.number(PeerFields.OUTCOME_INDEX, o.index());
      out.number(PeerFields.OUTCOME_FAILURE, o.failure() == null ? 0 : o.failure().ordinal() + 1);
      out.number(PeerFields.OUTCOME_ID, o.id());
    }
  }
}
