package io.balsa.raft.jackson;

import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.std.StdConvertingSerializer;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;
import tools.jackson.databind.util.StdConverter;

/** Writes sets and maps in {@link CanonicalOrder}, which an {@code EnumSet} has already. */
@NullMarked
final class Sorting extends ValueSerializerModifier {
  private static final long serialVersionUID = 1;

  private final boolean keepsPromisedOrder;

  Sorting(boolean keepsPromisedOrder) {
    this.keepsPromisedOrder = keepsPromisedOrder;
  }

  @Override
  public ValueSerializer<?> modifyCollectionSerializer(
      SerializationConfig config,
      CollectionType type,
      BeanDescription.Supplier bean,
      ValueSerializer<?> plain) {
    return type.isTypeOrSubTypeOf(Set.class) && !type.isTypeOrSubTypeOf(EnumSet.class)
        ? sorting(type, plain)
        : plain;
  }

  @Override
  public ValueSerializer<?> modifyMapSerializer(
      SerializationConfig config,
      MapType type,
      BeanDescription.Supplier bean,
      ValueSerializer<?> plain) {
    return sorting(type, plain);
  }

  private ValueSerializer<?> sorting(JavaType type, ValueSerializer<?> plain) {
    StdConverter<Object, Object> sorter =
        new StdConverter<>() {
          @Override
          public Object convert(Object setOrMap) {
            return CanonicalOrder.sorted(setOrMap);
          }
        };
    ValueSerializer<?> sorted = new StdConvertingSerializer(sorter, type, plain, null);
    if (!keepsPromisedOrder || !isSequenced(type)) {
      return sorted;
    }
    return new StdConvertingSerializer(sorter, type, plain, null) {
      @Override
      public ValueSerializer<?> createContextual(
          SerializationContext context, @Nullable BeanProperty field) {
        return context.handlePrimaryContextualization(
            isDeclaredWithoutOrder(type, field) ? sorted : plain, field);
      }
    };
  }

  /**
   * Jackson tells the class of the value and the type of the whole field, such as {@code
   * Map<String, SequencedSet<Long>>}. The level of that type which declares the value is the one
   * with the same elements. In doubt, as for a {@code @JsonValue}, the value keeps its order.
   */
  private static boolean isDeclaredWithoutOrder(JavaType value, @Nullable BeanProperty field) {
    JavaType elements = value.getContentType(); // unknown for a view, such as keySet()
    List<JavaType> levels =
        Stream.iterate(
                field == null ? null : field.getType(), Objects::nonNull, JavaType::getContentType)
            .filter(JavaType::isContainerType)
            .filter(level -> elements.isJavaLangObject() || elements.equals(level.getContentType()))
            .toList();
    return !levels.isEmpty() && levels.stream().noneMatch(Sorting::promisesOrder);
  }

  /** The comparator of a sorted type does not arrive, so its order would not either. */
  private static boolean promisesOrder(JavaType type) {
    return isSequenced(type)
        && Stream.of(List.class, SortedSet.class, SortedMap.class)
            .noneMatch(type::isTypeOrSubTypeOf);
  }

  private static boolean isSequenced(JavaType type) {
    return type.isTypeOrSubTypeOf(SequencedCollection.class)
        || type.isTypeOrSubTypeOf(SequencedMap.class);
  }
}
