package io.balsa.raft.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.RequestCodec;
import io.balsa.raft.UnknownCommandException;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * Creates codecs for records, with the Jackson version of the service:
 *
 * <pre>{@code
 * sealed interface Command {}
 * record Reserve(String seat, String user) implements Command {}
 * record Cancel(String seat) implements Command {}
 *
 * static final RequestCodec<Command, Boolean> CODEC = JsonCodec.of(Command.class, Boolean.class);
 * }</pre>
 *
 * <p>The bytes are the simple name of the class and its JSON: {@code Cancel {"seat":"A1"}}. The log
 * stores these bytes, so do not rename classes or fields.
 *
 * <ul>
 *   <li>An unknown class or enum constant causes an {@link UnknownCommandException}.
 *   <li>An unknown field is ignored. A missing field is null, 0 or false.
 *   <li>An exception of a record's constructor rejects the command.
 *   <li>Maps are written in the order of their keys. Decoded maps and sets keep the written order.
 *   <li>The bytes never choose a class outside of the declared types. Jackson's annotations work,
 *       except for type ids that are class names. The {@code spring.jackson} properties have no
 *       effect, so they cannot change the meaning of the log.
 * </ul>
 */
public final class JsonCodec {
  private static final Pattern NAME = Pattern.compile("([\\p{javaJavaIdentifierPart}\\[\\]]+) ");

  /** The part of Jackson that differs between its versions. */
  interface Json {
    String write(Object value) throws IOException;

    /** Throws an {@link UnknownCommandException} for an unknown subtype or enum constant. */
    <T> @Nullable T read(String json, Class<T> type) throws IOException;
  }

  private JsonCodec() {}

  /**
   * Returns a codec for commands or queries. Each type is a record, an enum, another final class
   * such as {@code String}, or a sealed interface of such classes. Wrap a collection in a record.
   *
   * @param requests the type of requests, which must not be null
   * @param results the type of results, which may be null
   * @param <Q> the type of requests
   * @param <R> the type of results
   * @return a thread-safe codec; keep it in a constant
   * @throws IllegalArgumentException if a type is not supported, or has two classes of one name
   * @throws IllegalStateException if Jackson is not on the class path
   */
  public static <Q, R> RequestCodec<Q, R> of(Class<Q> requests, Class<R> results) {
    ClassLoader loader = JsonCodec.class.getClassLoader();
    if (ClassUtils.isPresent("tools.jackson.databind.json.JsonMapper", loader)) {
      return of(requests, results, new Jackson3());
    } else if (ClassUtils.isPresent(
        "com.fasterxml.jackson.datatype.jsr310.JavaTimeModule", loader)) {
      return of(requests, results, new Jackson2());
    }
    throw new IllegalStateException("JsonCodec needs Jackson: add spring-boot-starter-json");
  }

  static <Q, R> RequestCodec<Q, R> of(Class<Q> requests, Class<R> results, Json json) {
    Format<Q> request = new Format<>(requests, json);
    Format<R> result = new Format<>(results, json);
    return new RequestCodec<>(
        request::encode,
        request::decode,
        value -> value == null ? new byte[0] : result.encode(value),
        bytes -> bytes.length == 0 ? null : result.decode(bytes));
  }

  /** Converts the classes of one declared type. */
  private static final class Format<T> {
    private final Map<String, Class<? extends T>> classes = new HashMap<>();
    private final Class<T> declared;
    private final Json json;

    Format(Class<T> declared, Json json) {
      this.declared = declared;
      this.json = json;
      add(declared);
    }

    private void add(Class<?> type) {
      if (type.isInterface() && type.isSealed()) {
        for (Class<?> subtype : type.getPermittedSubclasses()) {
          add(subtype);
        }
        return;
      }
      if (type.isPrimitive() || !type.isEnum() && !Modifier.isFinal(type.getModifiers())) {
        throw new IllegalArgumentException(
            type.getName()
                + " is no record, enum, final class or sealed interface: wrap it in a record");
      }
      Class<?> other = classes.put(type.getSimpleName(), type.asSubclass(declared));
      if (other != null && other != type) {
        throw new IllegalArgumentException(
            "%s and %s have the same simple name: rename one"
                .formatted(other.getName(), type.getName()));
      }
    }

    byte[] encode(T value) throws IOException {
      Class<?> type = value instanceof Enum<?> e ? e.getDeclaringClass() : value.getClass();
      return (type.getSimpleName() + " " + json.write(value)).getBytes(UTF_8);
    }

    T decode(byte[] bytes) throws IOException {
      String text = new String(bytes, UTF_8);
      Matcher name = NAME.matcher(text);
      if (!name.lookingAt()) {
        throw new IOException("the bytes do not begin with the name of a class");
      }
      Class<? extends T> type = classes.get(name.group(1));
      if (type == null) {
        throw new UnknownCommandException(name.group(1) + " is no " + declared.getName());
      }
      T value = json.read(text.substring(name.end()), type);
      if (value == null) {
        throw new IOException(name.group(1) + " is null");
      }
      return value;
    }
  }
}
