package io.balsa.raft.jackson;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Refuses the annotations that only Jackson 2 reads, which an application may also use. The
 * versions share {@code jackson-annotations}, but each has its own {@code @JsonDeserialize} or
 * {@code @JsonNaming}.
 */
final class IgnoredAnnotations {
  private final Set<Class<?>> checked = new HashSet<>();

  private IgnoredAnnotations() {}

  /**
   * Throws an {@link IllegalArgumentException} if a type or a part of it has such an annotation.
   * Returns the classes that it has checked.
   */
  static Set<Class<?>> check(Class<?> declared) {
    IgnoredAnnotations annotations = new IgnoredAnnotations();
    annotations.checkTypes(declared);
    return annotations.checked;
  }

  private void checkTypes(Type... types) {
    for (Type type : types) {
      if (type instanceof WildcardType wildcard) {
        checkTypes(wildcard.getUpperBounds());
      } else if (type instanceof GenericArrayType array) {
        checkTypes(array.getGenericComponentType());
      } else if (type instanceof ParameterizedType generic) {
        checkTypes(generic.getRawType());
        checkTypes(generic.getActualTypeArguments());
      } else if (type instanceof Class<?> array && array.isArray()) {
        checkTypes(array.getComponentType());
      } else if (type instanceof Class<?> plain && !isOfJdk(plain) && checked.add(plain)) {
        checkClass(plain);
      }
    }
  }

  private void checkClass(Class<?> type) {
    checkWithSupertypes(type);
    if (type.isEnum() || hasOwnEncoding(type)) {
      return;
    }
    if (type.isSealed()) {
      checkTypes(type.getPermittedSubclasses());
    }
    for (JsonSubTypes subtypes : type.getAnnotationsByType(JsonSubTypes.class)) {
      Stream.of(subtypes.value()).forEach(subtype -> checkTypes(subtype.value()));
    }
    SupportedTypes.fields(type)
        .filter(field -> !field.isAnnotationPresent(JsonIgnore.class) && !hasOwnEncoding(field))
        .forEach(field -> checkTypes(field.getGenericType()));
  }

  private void checkWithSupertypes(Class<?> type) {
    SupportedTypes.elements(type).forEach(element -> checkElement(element, type));
    Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
        .filter(supertype -> !isOfJdk(supertype))
        .forEach(this::checkWithSupertypes);
  }

  private void checkElement(AnnotatedElement element, Class<?> owner) {
    for (Annotation annotation : annotations(element).toList()) {
      String name = nameOf(annotation);
      String own = "tools.jackson.databind.annotation" + name.substring(name.lastIndexOf('.'));
      if (annotations(element)
          .noneMatch(twin ->
              nameOf(twin).equals(own) && (hasArguments(twin) || !hasArguments(annotation)))) {
        throw new IllegalArgumentException(
            "JsonCodec uses Jackson 3, which ignores @%s in %s: put @%s beside it, or in its place. Give it the same arguments, and port the classes that they name"
                .formatted(name, owner.getName(), own));
      }
    }
  }

  /**
   * A custom serializer is the way out for a class whose annotations the application cannot change.
   */
  private static boolean hasOwnEncoding(AnnotatedElement element) {
    return annotations(element).anyMatch(a -> nameOf(a).endsWith(".JsonSerialize"));
  }

  /** Returns the annotations that belong to one version, also those in a bundle. */
  private static Stream<Annotation> annotations(AnnotatedElement element) {
    return Stream.of(element.getAnnotations())
        .flatMap(a ->
            a.annotationType().isAnnotationPresent(JacksonAnnotationsInside.class)
                ? annotations(a.annotationType())
                : Stream.of(a))
        .filter(a -> nameOf(a).contains(".jackson.databind.annotation."));
  }

  private static String nameOf(Annotation annotation) {
    return annotation.annotationType().getName();
  }

  private static boolean hasArguments(Annotation annotation) {
    try {
      for (Method argument : annotation.annotationType().getDeclaredMethods()) {
        if (!Objects.deepEquals(argument.invoke(annotation), argument.getDefaultValue())) {
          return true;
        }
      }
      return false;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot read " + annotation, e);
    }
  }

  private static boolean isOfJdk(Class<?> type) {
    return type.getPackageName().startsWith("java.");
  }
}
