package io.balsa.raft.jackson;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.balsa.raft.UnknownCommandException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** The part of Jackson that differs between its versions. */
interface Json {
  /** Carries the annotation that applies to components whose type is a sealed interface. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
  interface Sealed {
    JsonTypeInfo.Value TYPE_INFO =
        JsonTypeInfo.Value.from(Sealed.class.getAnnotation(JsonTypeInfo.class));
  }

  /**
   * Writes a request or a result. Sets and maps are sorted, so that equal results have equal bytes.
   */
  String write(Object value) throws IOException;

  /** Throws an {@link UnknownCommandException} for an unknown subtype or enum constant. */
  <T> @Nullable T read(String json, Class<T> type) throws IOException;

  /** Keeps the order of maps, which may be a part of the state. Leaves the stream open. */
  void writeSnapshot(Object state, OutputStream out) throws IOException;

  /** Reads keys, strings and numbers of any length, so that a node can always restart. */
  <T> T readSnapshot(InputStream in, Class<T> type) throws IOException;
}
