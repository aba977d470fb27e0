package io.balsa.raft.table;

import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;

/** The stored names of the constants of one enum, for keys and rows. */
final class StoredEnum {
  private final Class<?> type;
  private final Map<Object, String> names = new IdentityHashMap<>();
  private final Map<String, Object> constants = new HashMap<>();

  StoredEnum(Class<?> type) {
    this.type = type;
    for (Object constant : type.getEnumConstants()) {
      String name = ((Enum<?>) constant).name();
      try {
        name = StoredRecord.storedName(name, type.getField(name));
      } catch (NoSuchFieldException e) {
        throw new IllegalArgumentException("cannot inspect " + type.getName(), e);
      }
      names.put(constant, name);
      if (constants.put(name, constant) != null) {
        throw new IllegalArgumentException(type.getName() + " has two constants named " + name);
      }
    }
  }

  String nameOf(Object constant) {
    return Objects.requireNonNull(names.get(type.cast(constant)));
  }

  Object valueOf(String name) {
    Object constant = constants.get(name);
    if (constant == null) {
      throw new InvalidValue(
          "%s has no constant %2$s. After a rename, keep the stored name with @JsonProperty(\"%2$s\")"
              .formatted(type.getSimpleName(), name));
    }
    return constant;
  }
}
