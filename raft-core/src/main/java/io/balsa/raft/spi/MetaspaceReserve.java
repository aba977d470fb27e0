package io.balsa.raft.spi;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Half a megabyte of metaspace, which the library releases when the JVM can load no more classes.
 *
 * <p>The code that ends a node, a client or a lock runs for the first time after a failure, so it
 * needs new classes and lambdas. Without the reserve, requests and elected tasks would never end.
 * Thread-safe.
 */
public final class MetaspaceReserve {
  /** The JVM keeps 8 bytes for each constant of a class. */
  private static final int CONSTANTS = 65_000;

  // The messages of the errors. A literal would need memory at its first use.
  private static final String METASPACE = String.valueOf("Metaspace");
  private static final String CLASS_SPACE = String.valueOf("Compressed class space");

  /** A class with its own loader, so that the JVM can unload it. */
  private static volatile @Nullable Class<?> reserve;

  private MetaspaceReserve() {}

  /** Takes the reserve, unless the process has it. */
  public static void take() {
    if (reserve == null) {
      byte[] file = largeClassFile();
      reserve =
          new ClassLoader(null) {
            final Class<?> defined = defineClass(null, file, 0, file.length);
          }.defined;
      releaseAfter(new OutOfMemoryError()); // the first call needs memory
    }
  }

  /**
   * Releases the reserve if an error says that the metaspace is full. Needs no memory.
   *
   * @param error any error or exception
   * @return whether the metaspace is full
   */
  public static boolean releaseAfter(Throwable error) {
    Throwable cause = error.getCause(); // the first use of a lambda wraps the error
    boolean isFull = isFull(error) || cause != null && isFull(cause);
    if (isFull) {
      reserve = null;
    }
    return isFull;
  }

  private static boolean isFull(Throwable error) {
    return error instanceof OutOfMemoryError
        && (METASPACE.equals(error.getMessage()) || CLASS_SPACE.equals(error.getMessage()));
  }

  /** Returns a class without members (Java Virtual Machine Specification, section 4.1). */
  private static byte[] largeClassFile() {
    ByteBuffer file = ByteBuffer.allocate(100 + 5 * CONSTANTS);
    file.putInt(0xCAFEBABE).putInt(61).putChar((char) (CONSTANTS + 5));
    putClassName(file, "BalsaMetaspaceReserve", 1);
    putClassName(file, "java/lang/Object", 3);
    for (int i = 0; i < CONSTANTS; i++) {
      file.put((byte) 3).putInt(i); // an integer
    }
    file.putChar((char) 0).putChar((char) 2).putChar((char) 4); // flags, class, superclass
    file.putLong(0); // no interfaces, fields, methods and attributes
    return Arrays.copyOf(file.array(), file.position());
  }

  /** Adds two constants: the text of a name at the given index, and the class with this name. */
  private static void putClassName(ByteBuffer file, String name, int index) {
    file.put((byte) 1).putChar((char) name.length()).put(name.getBytes(StandardCharsets.US_ASCII));
    file.put((byte) 7).putChar((char) index);
  }
}
