package io.balsa.raft.jackson;

import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the records that share nothing mutable with the state once their collections are copies.
 */
@NullMarked
final class FlatTypes {
  private final Set<Class<?>> seen = new HashSet<>();

  private FlatTypes() {}

  static boolean isFlat(Class<?> record) {
    return fieldTypes(record).flatMap(FlatTypes::elements).allMatch(new FlatTypes()::isImmutable);
  }

  /** Returns what a copy of a collection or an array shares, or else the type itself. */
  private static Stream<Type> elements(Type type) {
    return switch (type) {
      case Class<?> array when array.isArray() -> Stream.of(array.getComponentType());
      case ParameterizedType generic
          when SupportedTypes.isContainer((Class<?>) generic.getRawType()) ->
          Stream.of(generic.getActualTypeArguments());
      default -> Stream.of(type);
    };
  }

  private boolean isImmutable(Type type) {
    return switch (type) {
      case Class<?> plain -> plain.getTypeParameters().length == 0 && isImmutableClass(plain);
      case ParameterizedType generic ->
          isImmutableClass((Class<?>) generic.getRawType())
              && Stream.of(generic.getActualTypeArguments()).allMatch(this::isImmutable);
      case WildcardType wildcard -> isImmutable(wildcard.getUpperBounds()[0]);
      default -> type instanceof TypeVariable; // its argument is checked where the class is used
    };
  }

  private boolean isImmutableClass(Class<?> type) {
    if (type.isPrimitive()
        || SupportedTypes.isValue(type)
        || type == Optional.class
        || SupportedTypes.PRIMITIVE_OPTIONALS.contains(type)
        || !seen.add(type)) {
      return true;
    } else if (SupportedTypes.isSealedInterface(type)) {
      return Stream.of(type.getPermittedSubclasses()).allMatch(this::isImmutableClass);
    }
    return type.isRecord()
        ? fieldTypes(type).allMatch(this::isImmutable)
        : !type.isArray() && SupportedTypes.isEmpty(type);
  }

  private static Stream<Type> fieldTypes(Class<?> record) {
    return SupportedTypes.fields(record).map(Field::getGenericType);
  }
}
