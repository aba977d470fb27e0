package io.balsa.raft.transport.netty;

import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.transport.netty.codec.ClientMessage;
import io.balsa.raft.transport.netty.codec.FrameSequence;
import io.balsa.raft.transport.netty.codec.MessageAssembler;
import io.balsa.raft.transport.netty.codec.RecordCodec;
import io.balsa.raft.transport.netty.codec.Welcome;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import javax.net.ssl.SSLException;

/** A plain socket that sends any bytes to a transport. */
public final class RawConnection implements AutoCloseable {
  public static final byte[] MAGIC = {(byte) 0x89, 'B', 'A', 'L', 'S', 'A', '\n', 1};

  private static final int MAX_DATA = FrameSequence.MAX_BYTES - FrameSequence.HEADER_BYTES;

  private final Socket socket;
  private final FrameSequence frames = new FrameSequence();
  private final MessageAssembler assembler = new MessageAssembler();
  private final Queue<byte[]> messages = new ArrayDeque<>();
  private boolean hasSent;
  private boolean hasReceived;

  public RawConnection(Socket socket) throws IOException {
    this.socket = socket;
    assembler.limit(Integer.MAX_VALUE / 2, 0);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(120_000);
  }

  public static RawConnection with(TestNode node) throws IOException {
    return with(node.port());
  }

  public static RawConnection with(int port) throws IOException {
    return new RawConnection(new Socket(InetAddress.getByName("127.0.0.1"), port));
  }

  int localPort() {
    return socket.getLocalPort();
  }

  /** Returns the first bytes of a connection: the magic number, and a frame with the data. */
  public static byte[] greeting(byte[] data) {
    return BadInput.join(MAGIC, framed(seal(new FrameSequence(), data)));
  }

  /** Returns a message after its length. */
  public static byte[] bytes(Record message) {
    return ByteBufUtil.getBytes(RecordCodec.encode(message));
  }

  private static byte[] seal(FrameSequence frames, byte[] data) {
    byte[] frame = BadInput.join(new byte[FrameSequence.HEADER_BYTES], data);
    frames.seal(frame, frame.length, true);
    return frame;
  }

  /** Returns the bytes of the next frame, without sending them. */
  byte[] nextFrame(byte[] data) {
    byte[] magic = hasSent ? new byte[0] : MAGIC;
    hasSent = true;
    return BadInput.join(magic, framed(seal(frames, data)));
  }

  /** Sends data in valid frames, without regard to the window. */
  public RawConnection send(byte[] data) throws IOException {
    int at = 0;
    do {
      say(nextFrame(Arrays.copyOfRange(data, at, Math.min(data.length, at + MAX_DATA))));
      at += MAX_DATA;
    } while (at < data.length);
    return this;
  }

  public RawConnection send(Record message) throws IOException {
    return send(bytes(message));
  }

  public static ClientMessage.Request request(long id, String group, ClientRequest request) {
    return new ClientMessage.Request(id, request, 1, group, 0);
  }

  /** Sends a request, and returns the next response. */
  public ClientResponse ask(String group, ClientRequest request) throws IOException {
    return send(request(1, group, request)).response().response();
  }

  public ClientMessage.Response response() throws IOException {
    return RecordCodec.read(ClientMessage.Response.class, Unpooled.wrappedBuffer(message()));
  }

  public static byte[] framed(byte[] frame) {
    return ByteBuffer.allocate(4 + frame.length).putInt(frame.length).put(frame).array();
  }

  public RawConnection say(byte... bytes) throws IOException {
    socket.getOutputStream().write(bytes);
    return this;
  }

  /** Closes the sending direction only. */
  void closeOutput() throws IOException {
    socket.shutdownOutput();
  }

  public Welcome answer() throws IOException {
    return RecordCodec.read(Welcome.class, Unpooled.wrappedBuffer(message()));
  }

  /** Returns the next message, and acknowledges large amounts of data. */
  public byte[] message() throws IOException {
    while (messages.isEmpty()) {
      readFrame();
    }
    return messages.remove();
  }

  /** Waits until the other side has read nearly all frames. */
  public void awaitAcknowledgement() throws IOException {
    while (frames.unacknowledgedBytes() > FrameSequence.MAX_BYTES) {
      readFrame();
    }
  }

  private void readFrame() throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    in.readFully(new byte[hasReceived ? 0 : MAGIC.length]);
    hasReceived = true;
    byte[] frame = new byte[in.readInt()];
    in.readFully(frame);
    frames.check(frame);
    assembler.add(frame, message -> messages.add(ByteBufUtil.getBytes(message)));
    if (frames.owedBytes() > FrameSequence.MAX_BYTES) {
      send(new byte[0]);
    }
  }

  /** Reads until the other side closes. Returns the number of bytes. */
  public int bytesUntilTheEnd() throws IOException {
    int count = 0;
    byte[] buffer = new byte[8192];
    try {
      for (int n = 0; n >= 0; n = socket.getInputStream().read(buffer)) {
        count += n;
      }
    } catch (SocketException | SSLException e) {
      return count; // closed with a reset, because it had not read all that was sent
    }
    return count;
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
