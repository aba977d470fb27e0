package io.balsa.raft.table;

import static io.balsa.raft.table.InvalidValue.checkIsUnchanged;
import static io.balsa.raft.table.InvalidValue.checkNotNull;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.RequestCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;

/** Converts the rows of a table. Both directions throw a runtime exception for an invalid row. */
sealed interface RowFormat<V> {

  /** Also reads the bytes back, because a row that cannot be read would fail every restore. */
  byte[] encode(@Nullable V row);

  V decode(byte[] bytes);

  RowTypes types();

  /** Throws an {@link IllegalArgumentException} unless the type is supported. */
  static <V> RowFormat<V> json(Class<V> type) {
    return new Json<>(JsonForms.of(type));
  }

  static <V> RowFormat<V> of(RequestCodec.Encoder<V> encoder, RequestCodec.Decoder<V> decoder) {
    return new Own<>(
        Objects.requireNonNull(encoder, "encoder"), Objects.requireNonNull(decoder, "decoder"));
  }

  record Json<V>(JsonForm form) implements RowFormat<V> {
    /** Has no limits, so that a node can read each row that it has stored. */
    private static final JsonFactory PARSERS =
        JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .streamReadConstraints(
                StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxNestingDepth(Integer.MAX_VALUE)
                    .build())
            .build();

    @Override
    public byte[] encode(@Nullable V row) {
      String json = form.text(checkNotNull(row), 0);
      byte[] bytes = json.getBytes(UTF_8);
      if (!(row instanceof String)) { // the most common row runs no code of the application
        checkIsUnchanged(json.equals(form.text(decode(bytes), 0)));
      }
      return bytes;
    }

    @Override
    @SuppressWarnings("unchecked") // the form is that of V
    public V decode(byte[] bytes) {
      if (form instanceof JsonForm.Text text && text.type() == String.class) {
        String plain = new String(bytes, 1, bytes.length - 2, UTF_8);
        if (plain.indexOf('\\') < 0) {
          return (V) plain; // creating a parser takes much longer than reading a short row
        }
      }
      try (JsonParser in = PARSERS.createParser(ObjectReadContext.empty(), bytes)) {
        in.nextToken();
        return (V) form.read(in);
      }
    }

    @Override
    public RowTypes types() {
      return RowTypes.of(form);
    }
  }

  /** Copies the bytes, because a row may share its array with the encoder or the decoder. */
  record Own<V>(RequestCodec.Encoder<V> encoder, RequestCodec.Decoder<V> decoder)
      implements RowFormat<V> {
    @Override
    public RowTypes types() {
      return RowTypes.ofOwnFormat();
    }

    @Override
    public byte[] encode(@Nullable V row) {
      try {
        byte[] bytes = encoder.encode(checkNotNull(row)).clone();
        decode(bytes);
        return bytes;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public V decode(byte[] bytes) {
      try {
        return Objects.requireNonNull(decoder.decode(bytes.clone()), "the decoder returned null");
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
