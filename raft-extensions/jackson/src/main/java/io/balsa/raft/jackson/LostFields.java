package io.balsa.raft.jackson;

import static io.balsa.raft.jackson.SupportedTypes.annotations;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Refuses the fields that Jackson would silently drop. Even a record can have such a field, because
 * Kotlin generates no accessor for a private property.
 */
final class LostFields {
  /** With these annotations, the application decides which fields of a class to write. */
  private static final Set<String> OWN_FIELDS =
      Set.of("JsonValue", "JsonAnyGetter", "JsonAutoDetect");

  private static final Set<String> WRITTEN =
      Set.of("JsonProperty", "JsonGetter", "JsonSerialize", "JsonUnwrapped");

  private LostFields() {}

  /**
   * Throws an {@link IllegalArgumentException} if a record or a mapped class would lose a field.
   */
  static void check(Class<?> type) {
    if (annotations(type).anyMatch("JsonSerialize"::equals)
        || SupportedTypes.elements(type)
            .flatMap(SupportedTypes::annotations)
            .anyMatch(OWN_FIELDS::contains)) {
      return;
    }
    for (Field field : SupportedTypes.fields(type).filter(f -> !isLeftOutOnPurpose(f)).toList()) {
      String lost = "JsonCodec would lose %s.%s, ".formatted(type.getSimpleName(), field.getName());
      List<AnnotatedElement> sources = sources(type, field);
      for (AnnotatedElement source : sources) {
        JsonProperty property = source.getAnnotation(JsonProperty.class);
        if (property != null && property.access().name().endsWith("_ONLY")) {
          throw new IllegalArgumentException(
              lost
                  + "which is "
                  + property.access()
                  + ": remove the access from its @JsonProperty");
        }
      }
      if (sources.isEmpty()) {
        throw new IllegalArgumentException(
            lost
                + "which Jackson does not map: give the field @JsonProperty (in Kotlin, @field:JsonProperty), or @JsonIgnore to leave it out");
      }
    }
  }

  private static boolean isLeftOutOnPurpose(Field field) {
    return field.isSynthetic()
        || Modifier.isTransient(field.getModifiers())
        || field.isAnnotationPresent(JsonIgnore.class);
  }

  /** Returns the field and the getters from which Jackson takes the value of a field. */
  private static List<AnnotatedElement> sources(Class<?> type, Field field) {
    boolean isVisible =
        Modifier.isPublic(field.getModifiers()) || annotations(field).anyMatch(WRITTEN::contains);
    Stream<Method> getters =
        Stream.concat(Stream.of(type.getMethods()), Stream.of(type.getDeclaredMethods()))
            .filter(method -> method.getParameterCount() == 0 && isGetter(method, field));
    return Stream.<AnnotatedElement>concat(isVisible ? Stream.of(field) : Stream.empty(), getters)
        .toList();
  }

  private static boolean isGetter(Method method, Field field) {
    boolean isAnnotated = annotations(method).anyMatch(WRITTEN::contains);
    boolean isRecord = field.getDeclaringClass().isRecord();
    boolean hasPlainName = method.getName().equals(field.getName());
    boolean hasBeanName =
        (hasName(method, "get", field) || hasName(method, "is", field))
            && isReadBack(method, field);
    return isAnnotated
        ? hasPlainName || hasBeanName
        : Modifier.isPublic(method.getModifiers()) && (isRecord ? hasPlainName : hasBeanName);
  }

  /** Jackson derives "xcoord" or "XCoord" from getXCoord, and finds no such field when it reads. */
  private static boolean isReadBack(Method getter, Field field) {
    JsonProperty property = getter.getAnnotation(JsonProperty.class);
    return !field.getName().matches(".[A-Z].*")
        || (property != null && !property.value().isEmpty())
        || Stream.of(getter.getDeclaringClass().getMethods())
            .anyMatch(m -> hasName(m, "set", field));
  }

  private static boolean hasName(Method method, String prefix, Field field) {
    return method.getName().equalsIgnoreCase(prefix + field.getName());
  }
}
