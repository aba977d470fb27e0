package io.balsa.raft.table;

import static io.balsa.raft.table.InvalidValue.checkIsUnchanged;
import static io.balsa.raft.table.InvalidValue.checkIsUnicode;
import static io.balsa.raft.table.InvalidValue.checkNotNull;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.table.StoredRecord.Component;
import java.io.ByteArrayOutputStream;
import java.lang.invoke.MethodType;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts keys to bytes whose unsigned order is the order of the keys. The bytes are stored and
 * hashed, so they must never change.
 *
 * <p>A record is the sequence of its components. If a component has no fixed width, each of its
 * zero bytes becomes {@code 00 01}, and {@code 00 00} ends it. That keeps the order, and makes the
 * bytes of the first components a prefix of exactly the keys that have these components.
 */
final class KeyFormat<K> {
  private static final int VARIABLE = -1;
  private static final byte[] END = {0, 0};

  private static final List<KeyFormat<?>> VALUES =
      List.of(
          new KeyFormat<>(
              String.class,
              "text",
              VARIABLE,
              text -> checkIsUnicode(text).getBytes(UTF_8),
              bytes -> new String(bytes, UTF_8)),
          new KeyFormat<>(byte[].class, "bytes", VARIABLE, byte[]::clone, byte[]::clone),
          fixed(
              Integer.class,
              "int",
              4,
              (key, out) -> out.putInt(key ^ Integer.MIN_VALUE),
              in -> in.getInt() ^ Integer.MIN_VALUE),
          fixed(Long.class, "long", 8, (key, out) -> putLong(out, key), KeyFormat::getLong),
          fixed(
              UUID.class,
              "uuid",
              16,
              (key, out) ->
                  out.putLong(key.getMostSignificantBits()).putLong(key.getLeastSignificantBits()),
              in -> new UUID(in.getLong(), in.getLong())),
          fixed(
              Instant.class,
              "instant",
              12,
              (key, out) -> putLong(out, key.getEpochSecond()).putInt(key.getNano()),
              in -> Instant.ofEpochSecond(getLong(in), in.getInt())),
          fixed(
              Duration.class,
              "duration",
              12,
              (key, out) -> putLong(out, key.getSeconds()).putInt(key.getNano()),
              in -> Duration.ofSeconds(getLong(in), in.getInt())));

  /** Describes the type in snapshots, because its bytes could also be those of another type. */
  final String shape;

  private final Class<K> type;
  private final int width;
  private final Function<K, byte[]> encoder;
  private final Function<byte[], ?> decoder;

  /** The formats of a record's components; empty for other types. */
  private final List<KeyFormat<?>> parts = new ArrayList<>();

  private KeyFormat(
      Class<K> type,
      String shape,
      int width,
      Function<K, byte[]> encoder,
      Function<byte[], ?> decoder) {
    this.type = type;
    this.shape = shape;
    this.width = width;
    this.encoder = encoder;
    this.decoder = decoder;
  }

  private KeyFormat(Class<K> type, StoredRecord record, List<Class<?>> outer) {
    StringJoiner shapes = new StringJoiner(", ", "(", ")");
    for (Component component : record.components) {
      parts.add(of(component.field().getType(), outer));
      shapes.add(component.name() + ": " + parts.getLast().shape);
    }
    this.type = type;
    shape = shapes.toString();
    width = VARIABLE;
    encoder = key -> join(record.components.stream().map(part -> part.of(key)).toArray());
    decoder = bytes -> record.create(split(bytes));
  }

  /** Throws an {@link IllegalArgumentException} unless the type is supported. */
  @SuppressWarnings("unchecked") // the class of a primitive has the type of its box
  static <K> KeyFormat<K> of(Class<K> type) {
    return (KeyFormat<K>) of(type, List.of());
  }

  private static <K> KeyFormat<?> of(Class<K> type, List<Class<?>> outer) {
    if (type.isEnum()) {
      StoredEnum constants = new StoredEnum(type);
      return new KeyFormat<>(
          type,
          "enum",
          VARIABLE,
          constant -> constants.nameOf(constant).getBytes(UTF_8),
          bytes -> constants.valueOf(new String(bytes, UTF_8)));
    } else if (type.isRecord() && !outer.contains(type)) {
      List<Class<?>> path = new ArrayList<>(outer);
      path.add(type);
      return new KeyFormat<>(type, new StoredRecord(type), path);
    }
    Class<?> boxed = MethodType.methodType(type).wrap().returnType();
    for (KeyFormat<?> format : VALUES) {
      if (format.type == boxed) {
        return format;
      }
    }
    throw new IllegalArgumentException(
        "%s cannot be a key%s: use String, Integer, Long, byte[], UUID, Instant, Duration, an enum, or a record of these"
            .formatted(
                type.getTypeName(), outer.isEmpty() ? "" : " in " + outer.getLast().getName()));
  }

  private static <K> KeyFormat<K> fixed(
      Class<K> type,
      String shape,
      int width,
      BiFunction<K, ByteBuffer, ByteBuffer> writer,
      Function<ByteBuffer, K> reader) {
    return new KeyFormat<>(
        type,
        shape,
        width,
        key -> writer.apply(key, ByteBuffer.allocate(width)).array(),
        bytes -> reader.apply(ByteBuffer.wrap(bytes)));
  }

  /** Flips the sign, so that negative numbers come first. */
  private static ByteBuffer putLong(ByteBuffer out, long number) {
    return out.putLong(number ^ Long.MIN_VALUE);
  }

  private static long getLong(ByteBuffer in) {
    return in.getLong() ^ Long.MIN_VALUE;
  }

  boolean isKey(@Nullable Object key) {
    return type.isInstance(key);
  }

  byte[] encode(@Nullable Object key) {
    return encoder.apply(type.cast(checkNotNull(key)));
  }

  K decode(byte[] bytes) {
    return type.cast(decoder.apply(bytes));
  }

  /** Throws unless a view and a restore would get the same key from these bytes. */
  void checkReadsBack(byte[] bytes) {
    if (type.isRecord() || type.isEnum()) {
      checkIsUnchanged(Arrays.equals(bytes, encode(decode(bytes))));
    }
  }

  /** Throws an {@link IllegalArgumentException} unless the values have the types of a prefix. */
  void checkPrefix(@Nullable Object[] prefix) {
    List<KeyFormat<?>> expected = type.isRecord() ? parts : List.of(this);
    boolean fits =
        type.isRecord()
            ? prefix.length <= parts.size()
            : prefix.length == 1 && (type == String.class || type == byte[].class);
    for (int i = 0; fits && i < prefix.length; i++) {
      fits = prefix[i] == null || expected.get(i).type.isInstance(prefix[i]);
    }
    if (!fits) {
      throw new IllegalArgumentException(
          "keys of the type %s have no prefix of the types %s"
              .formatted(
                  shape,
                  Arrays.stream(prefix)
                      .map(value -> value == null ? "null" : value.getClass().getSimpleName())
                      .toList()));
    }
  }

  byte[] encodePrefix(@Nullable Object[] prefix) {
    return type.isRecord() ? join(prefix) : encode(prefix[0]);
  }

  private byte[] join(@Nullable Object[] values) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (int i = 0; i < values.length; i++) {
      if (values[i] == null) {
        throw new InvalidValue(
            "%s.%s is null"
                .formatted(type.getSimpleName(), type.getRecordComponents()[i].getName()));
      }
      KeyFormat<?> part = parts.get(i);
      if (part.width == VARIABLE) {
        writeEscaped(part.encode(values[i]), out);
      } else {
        out.writeBytes(part.encode(values[i]));
      }
    }
    return out.toByteArray();
  }

  private static void writeEscaped(byte[] bytes, ByteArrayOutputStream out) {
    int start = 0;
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] == 0) {
        out.write(bytes, start, i + 1 - start);
        out.write(1);
        start = i + 1;
      }
    }
    out.write(bytes, start, bytes.length - start);
    out.writeBytes(END);
  }

  private Object[] split(byte[] key) {
    ByteBuffer in = ByteBuffer.wrap(key);
    return parts.stream().map(part -> part.decode(part.next(in))).toArray();
  }

  /** Reads the bytes of one component. */
  private byte[] next(ByteBuffer in) {
    if (width != VARIABLE) {
      byte[] bytes = new byte[width];
      in.get(bytes);
      return bytes;
    }
    byte[] bytes = new byte[in.remaining()];
    int length = 0;
    for (byte next = in.get(); next != 0 || in.get() != 0; next = in.get()) {
      bytes[length++] = next;
    }
    return Arrays.copyOf(bytes, length);
  }
}
