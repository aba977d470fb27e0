package io.balsa.raft.jackson;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a snapshot with a class that Jackson can write but not create. Jackson itself would
 * notice that only in a restore, and reading each snapshot back would need memory for a second
 * state.
 */
@NullMarked
final class UnreadableClasses {
  /** On a field, these annotations can make up for a constructor that its class lacks. */
  private static final Set<String> OWN_READING =
      Set.of("JsonTypeInfo", "JsonSerialize", "JsonMerge");

  private final Queue<Class<?>> pending = new ArrayDeque<>();
  private final Set<Class<?>> seen = new HashSet<>();
  private final List<Class<?>> withoutCreator = new ArrayList<>();
  private final List<String> withOwnReading = new ArrayList<>();

  private UnreadableClasses() {}

  /** Throws an {@link IllegalArgumentException} if a type contains such a class. */
  static void check(Class<?> snapshot) {
    UnreadableClasses classes = new UnreadableClasses();
    classes.pending.add(snapshot);
    String refusal = "JsonCodec could not restore " + snapshot.getName() + ": ";
    try {
      Json.prepareToRead(classes);
    } catch (IOException e) {
      throw new IllegalArgumentException(refusal + e.getMessage(), e);
    }
    for (Class<?> type : classes.withoutCreator) {
      if (classes.withOwnReading.stream().noneMatch(field -> field.contains(type.getName()))) {
        throw new IllegalArgumentException(
            refusal
                + "Jackson cannot create "
                + type.getName()
                + ". Give it a constructor without parameters or a @JsonCreator, or @JsonTypeInfo if it is abstract");
      }
    }
  }

  /**
   * Returns the snapshot's type, then the subtypes that Jackson would load on demand, then null.
   */
  @Nullable Class<?> next() {
    return pending.poll();
  }

  void found(Class<?> type, boolean hasCreator) {
    if (!seen.add(type)) {
      return;
    }
    boolean isInner = type.isMemberClass() && !Modifier.isStatic(type.getModifiers());
    if (SupportedTypes.isSealedInterface(type)) {
      pending.addAll(SupportedTypes.classesOf(type).values());
    } else if (!hasCreator && !isInner) { // Jackson creates an inner class through its owner
      withoutCreator.add(type);
    }
    for (AnnotatedElement element : SupportedTypes.elements(type).toList()) {
      for (JsonSubTypes subtypes : element.getAnnotationsByType(JsonSubTypes.class)) {
        Stream.of(subtypes.value()).forEach(subtype -> pending.add(subtype.value()));
      }
      if (element != type && SupportedTypes.annotations(element).anyMatch(OWN_READING::contains)) {
        withOwnReading.add(
            element instanceof Field field
                ? field.getGenericType().getTypeName()
                : element instanceof Method getter
                    ? getter.getGenericReturnType().getTypeName()
                    : element.toString());
      }
    }
  }
}
