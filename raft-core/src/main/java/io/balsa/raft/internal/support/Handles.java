package io.balsa.raft.internal.support;

import java.util.Objects;

/** Finds the implementation behind a storage or a transport that an application passes in. */
public final class Handles {
  private Handles() {}

  /**
   * Returns a handle as its internal interface.
   *
   * @param plugIn the interface that an application can implement in place of the handle
   * @param factory the call that turns this plug-in into a handle
   * @throws IllegalArgumentException if the application has implemented the handle itself
   */
  public static <T> T unwrap(Object handle, Class<T> internal, Class<?> plugIn, String factory) {
    if (!internal.isInstance(Objects.requireNonNull(handle, "storage or transport"))) {
      throw new IllegalArgumentException(
          "%s implements an interface that only Balsa can implement. Implement %s instead, and pass %s"
              .formatted(handle.getClass().getName(), plugIn.getName(), factory));
    }
    return internal.cast(handle);
  }
}
