package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.RequestCodec;
import io.balsa.raft.Returns;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.type.TypeFactory;

/** Converts the results that a class of requests declares with {@link Returns}. */
@NullMarked
record ResultFormat(RequestCodec.Encoder<Object> encoder, RequestCodec.Decoder<Object> decoder) {
  private static final TypeFactory TYPES = TypeFactory.createDefaultInstance();

  /** As the component of a record, a container follows the same rules of order as any other. */
  public record Wrapper<T>(T value) {}

  /** Throws an {@link IllegalArgumentException} unless a request declares a supported result. */
  static ResultFormat of(Class<?> request) {
    JavaType[] declared = TYPES.findTypeParameters(TYPES.constructType(request), Returns.class);
    if (declared.length == 0 || declared[0].isJavaLangObject()) {
      throw new IllegalArgumentException(
          request.getName()
              + " declares no type of result: implement Returns<Type>, or Returns<Void> for none");
    }
    JavaType type;
    try {
      type = supported(declared[0]);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "invalid result of " + request.getName() + ": " + e.getMessage(), e);
    }
    if (!SupportedTypes.isContainer(type.getRawClass())) {
      JsonCodec.Format<Object> format = new JsonCodec.Format<>(type.getRawClass());
      return new ResultFormat(
          result -> format.encode(type.getRawClass().cast(result)), format::decode);
    }
    JavaType wrapper = TYPES.constructParametricType(Wrapper.class, type);
    return new ResultFormat(
        result -> {
          checkType(result, type);
          return Json.write(new Wrapper<>(result), wrapper).getBytes(UTF_8);
        },
        bytes -> ((Wrapper<?>) Json.read(new String(bytes, UTF_8), wrapper)).value);
  }

  /** Checks a type, and builds it anew, because Jackson has a placeholder for a recursive one. */
  private static JavaType supported(JavaType type) {
    Class<?> raw = type.getRawClass();
    JavaType[] arguments = new JavaType[raw.getTypeParameters().length];
    if (arguments.length == 0 || !SupportedTypes.isContainer(raw)) {
      JsonCodec.check(raw);
      return TYPES.constructType(raw);
    }
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] = supported(type.containedTypeOrUnknown(i));
    }
    SupportedTypes.checkContainer(raw, arguments[0].getRawClass(), "results");
    return TYPES.constructParametricType(raw, arguments);
  }

  /**
   * Casts a value and its elements, because JSON would turn integers into decimals, for example.
   */
  private static void checkType(@Nullable Object value, JavaType type) {
    Object checked = type.getRawClass().cast(value);
    if (!type.hasGenericTypes()) {
      return; // the compiler has checked the components of a record
    }
    JavaType first = type.containedType(0);
    switch (checked) {
      case Collection<?> elements -> elements.forEach(element -> checkType(element, first));
      case Optional<?> optional -> checkType(optional.orElse(null), first);
      case Map<?, ?> map -> {
        map.keySet().forEach(key -> checkType(key, first));
        map.values().forEach(element -> checkType(element, type.containedType(1)));
      }
      case null, default -> {}
    }
  }
}
