package io.balsa.raft.transport.netty.codec;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.transport.netty.PacketBytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Decodes the messages of each release, and encodes them again. {@link WireFormatTest} cannot
 * notice a change that is made in both the code and {@code raft.proto}.
 *
 * <p>A file consists of paragraphs. The first line of each has a kind and bytes in hex, and the
 * other lines have the values that the release gave these bytes. Later releases may add values.
 * {@code -Dreleased.record=0.2.0} writes a new file; an existing one never changes.
 */
class ReleasedMessagesTest {
  private static final Path RELEASES = Path.of("src/test/resources/releases");
  private static final HexFormat HEX = HexFormat.of();

  static List<Path> releases() throws IOException {
    try (Stream<Path> files = Files.list(RELEASES)) {
      List<Path> all = files.sorted().toList();
      assertThat(all).contains(RELEASES.resolve("0.1.0.txt"));
      return all;
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void understandsMessagesOfRelease(Path release) throws IOException {
    for (String paragraph : Files.readString(release).split("\n\n")) {
      List<String> lines = paragraph.lines().toList();
      String[] head = lines.get(0).split(" ");
      List<String> values = lines.subList(1, lines.size());
      switch (head[0]) {
        case "numbers" -> assertThat(missing(values, WireNumbers.all())).as("numbers").isEmpty();
        case "frame" -> new FrameSequence().check(HEX.parseHex(head[1]));
        default -> {
          Record message = decode(head[0], HEX.parseHex(head[1]));
          assertThat(missing(values, MessageFields.of(message)))
              .as("values of %s that are lost in %s", release, message)
              .isEmpty();
          assertThat(head(message)).as("bytes of %s", message).isEqualTo(lines.get(0));
        }
      }
    }
  }

  @Test
  void eachFieldAndConstantIsRecorded() throws IOException {
    Set<String> unrecorded = new TreeSet<>(lines(WireNumbers.all()));
    MessageSamples.all()
        .forEach(message -> unrecorded.addAll(fieldsWithValues(lines(MessageFields.of(message)))));
    for (Path release : releases()) {
      List<String> lines = Files.readAllLines(release);
      lines.replaceAll(ReleasedMessagesTest::withPresentNames);
      lines.forEach(unrecorded::remove);
      fieldsWithValues(lines).forEach(unrecorded::remove);
    }
    assertThat(unrecorded).as("in no recorded file: see docs/internals/releasing.md").isEmpty();
  }

  /** Leaves out the fields with a default value, which take no bytes in a message. */
  private static List<String> fieldsWithValues(List<String> lines) {
    return lines.stream()
        .filter(line -> !line.matches("[^=]*(=(|0|false|null|PT0S))?"))
        .map(line -> line.substring(0, line.indexOf('=')).replaceAll("\\[\\d+]", ""))
        .toList();
  }

  private static List<String> missing(List<String> stored, Map<String, Object> present) {
    List<String> missing = new ArrayList<>(stored);
    missing.replaceAll(ReleasedMessagesTest::withPresentNames);
    missing.removeAll(lines(present));
    return missing;
  }

  /** Names are not sent, so a component may get another name as long as it keeps its meaning. */
  private static String withPresentNames(String value) {
    return value.replace(".health.problems", ".health.conditionDetails");
  }

  @Test
  void understandsMessagesOfThisBuild(@TempDir Path directory) throws IOException {
    List<String> lines = new ArrayList<>(List.of("numbers"));
    lines.addAll(lines(WireNumbers.all()));
    byte[] frame = new byte[FrameSequence.HEADER_BYTES + 5];
    Arrays.fill(frame, (byte) 7);
    new FrameSequence()
        .seal(frame, frame.length, true); // later frames depend on the receiver's random tags
    lines.add("\nframe " + HEX.formatHex(frame));
    for (Record message : MessageSamples.all()) {
      lines.add("\n" + head(message));
      lines.addAll(lines(MessageFields.of(message)));
    }
    String version = System.getProperty("released.record");
    Path file = (version == null ? directory : RELEASES).resolve(version + ".txt");
    Files.writeString(file, String.join("\n", lines) + "\n", CREATE_NEW);
    understandsMessagesOfRelease(file);
  }

  private static List<String> lines(Map<String, Object> values) {
    return values.entrySet().stream().map(e -> e.getKey() + "=" + e.getValue()).toList();
  }

  private static Record decode(String kind, byte[] bytes) throws IOException {
    ByteBuf message = Unpooled.wrappedBuffer(bytes);
    return switch (kind) {
      case "hello" -> RecordCodec.read(Hello.class, message);
      case "welcome" -> RecordCodec.read(Welcome.class, message);
      case "packet" -> PacketDecoder.decode(message);
      case "request" -> new ClientCodec().decodeRequest(message);
      case "response" -> ClientCodec.decodeResponse(message);
      default -> throw new IOException("unknown kind of message: " + kind);
    };
  }

  /** Returns the kind of a message, and its bytes. */
  private static String head(Record message) {
    if (message instanceof PacketDecoder.Decoded peer) {
      return "packet " + HEX.formatHex(PacketBytes.of(peer.channel(), peer.packet()));
    } else if (message instanceof ClientMessage.Request request) {
      return "request " + withoutLength(new ClientCodec().encode(request));
    } else if (message instanceof ClientMessage.Response response) {
      return "response " + withoutLength(ClientCodec.encode(response));
    }
    String kind = message instanceof Hello ? "hello " : "welcome ";
    return kind + withoutLength(RecordCodec.encode(message));
  }

  private static String withoutLength(ByteBuf message) {
    assertThat(message.readInt()).isEqualTo(message.readableBytes());
    return ByteBufUtil.hexDump(message);
  }
}
