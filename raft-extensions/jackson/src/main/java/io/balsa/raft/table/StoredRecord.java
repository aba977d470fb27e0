package io.balsa.raft.table;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Takes the records of one class apart and creates them, for keys and rows. */
final class StoredRecord {
  /** A component, with its position in the constructor, its stored name and its name in errors. */
  record Component(int position, String name, String place, Field field) {
    /** Reads the field, because an accessor may hide a part of the value. */
    @Nullable Object of(Object record) {
      try {
        return field.get(record);
      } catch (ReflectiveOperationException e) {
        throw failure(place, e);
      }
    }
  }

  final List<Component> components = new ArrayList<>();
  private final Constructor<?> constructor;

  StoredRecord(Class<?> type) {
    RecordComponent[] declared = type.getRecordComponents();
    try {
      constructor =
          type.getDeclaredConstructor(
              Stream.of(declared).map(RecordComponent::getType).toArray(Class<?>[]::new));
      constructor.setAccessible(true);
      for (int i = 0; i < declared.length; i++) {
        String own = declared[i].getName();
        Field field = type.getDeclaredField(own);
        field.setAccessible(true);
        String name =
            storedName(own, declared[i].getAccessor(), field, constructor.getParameters()[i]);
        if (components.stream().anyMatch(other -> other.name.equals(name))) {
          throw new IllegalArgumentException(type.getName() + " has two fields named " + name);
        }
        components.add(new Component(i, name, type.getSimpleName() + "." + own, field));
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("cannot inspect " + type.getName(), e);
    }
  }

  /** Returns the name that a {@code JsonProperty} on one of the elements gives, or else its own. */
  static String storedName(String own, AnnotatedElement... elements) {
    return Stream.of(elements)
        .map(element -> element.getAnnotation(JsonProperty.class))
        .filter(property -> property != null && !property.value().isEmpty())
        .map(JsonProperty::value)
        .findFirst()
        .orElse(own);
  }

  Object create(@Nullable Object[] values) {
    try {
      return constructor.newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw failure("the constructor of " + constructor.getDeclaringClass().getSimpleName(), e);
    }
  }

  /** A lack of memory is no property of the value, so an error must not become a rejection. */
  private static InvalidValue failure(String place, ReflectiveOperationException e) {
    if (e instanceof InvocationTargetException && e.getCause() instanceof Error error) {
      throw error;
    }
    return InvalidValue.in(place, Objects.requireNonNullElse(e.getCause(), e));
  }
}
