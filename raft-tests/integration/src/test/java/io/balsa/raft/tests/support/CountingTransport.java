package io.balsa.raft.tests.support;

import io.balsa.raft.Transport;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.transport.netty.codec.CodecRoundTrip;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Encodes and decodes all packets with the production codec, counts them, and finds the largest.
 */
public final class CountingTransport extends ForwardingTransport {
  private final AtomicLong messages;
  private final AtomicLong bytes;
  private final AtomicLong largest;

  public CountingTransport(
      Transport transport, AtomicLong messages, AtomicLong bytes, AtomicLong largest) {
    super(transport);
    this.messages = messages;
    this.bytes = bytes;
    this.largest = largest;
  }

  @Override
  public boolean send(ProcessId to, long channel, Packet packet) {
    messages.incrementAndGet();
    return super.send(to, channel, CodecRoundTrip.of(packet, CountingTransport.this::count));
  }

  private void count(int size) {
    bytes.addAndGet(size);
    largest.accumulateAndGet(size, Math::max);
  }
}
