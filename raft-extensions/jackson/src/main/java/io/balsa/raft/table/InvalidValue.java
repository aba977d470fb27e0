package io.balsa.raft.table;

import org.jspecify.annotations.Nullable;

/** A key or a row that cannot be written or read. */
final class InvalidValue extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean namesPlace;

  InvalidValue(String problem) {
    this(problem, null, false);
  }

  private InvalidValue(String problem, @Nullable Throwable cause, boolean namesPlace) {
    super(problem, cause);
    this.namesPlace = namesPlace;
  }

  /** Adds the name of a field or a class to a failure, unless it has a more exact one. */
  static InvalidValue in(String place, Throwable cause) {
    return cause instanceof InvalidValue invalid && invalid.namesPlace
        ? invalid
        : new InvalidValue(place + ": " + describe(cause), cause, true);
  }

  static String describe(Throwable failure) {
    return failure instanceof InvalidValue ? String.valueOf(failure.getMessage()) : "" + failure;
  }

  static <T> T checkNotNull(@Nullable T value) {
    if (value == null) {
      throw new InvalidValue("it is null");
    }
    return value;
  }

  /** UTF-8 would turn half a surrogate pair into a question mark. */
  static String checkIsUnicode(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i)) && text.codePointAt(i++) <= Character.MAX_VALUE) {
        throw new InvalidValue("the text has half a surrogate pair");
      }
    }
    return text;
  }

  static void checkIsUnchanged(boolean isUnchanged) {
    if (!isUnchanged) {
      throw new InvalidValue(
          "it would be read back changed, because a constructor converts a value");
    }
  }
}
