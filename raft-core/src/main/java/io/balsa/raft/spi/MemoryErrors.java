package io.balsa.raft.spi;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Records the errors that the library catches when the process lacks memory. Thread-safe.
 *
 * <p>A full metaspace releases a reserve of half a megabyte. The code that ends a node, a client or
 * a lock runs for the first time after a failure, so it needs new classes and lambdas. Without the
 * reserve, requests and elected tasks would never end.
 */
public final class MemoryErrors {
  /** The JVM keeps 8 bytes for each constant of a class. */
  private static final int CONSTANTS = 65_000;

  // The messages of the errors. A literal would need memory at its first use.
  private static final String METASPACE = String.valueOf("Metaspace");
  private static final String CLASS_SPACE = String.valueOf("Compressed class space");
  private static final String HEAP = String.valueOf("Java heap space");
  private static final String OVERHEAD = String.valueOf("GC overhead limit exceeded");

  /** A class with its own loader, so that the JVM can unload it. */
  private static volatile @Nullable Class<?> reserve;

  private static volatile boolean wasHeapFull;

  private MemoryErrors() {}

  /** Takes the reserve, unless the process has it. */
  public static void prepare() {
    if (reserve == null) {
      byte[] file = largeClassFile();
      reserve =
          new ClassLoader(null) {
            final Class<?> defined = defineClass(null, file, 0, file.length);
          }.defined;
      record(new OutOfMemoryError("")); // the first call needs memory
    }
  }

  /**
   * Records an error, and releases the reserve if the metaspace is full. Needs no memory.
   *
   * @param error any error or exception
   * @return whether the metaspace is full
   */
  public static boolean record(Throwable error) {
    // The first use of a lambda wraps the error.
    Throwable shortage = error instanceof OutOfMemoryError ? error : error.getCause();
    String area = shortage instanceof OutOfMemoryError ? shortage.getMessage() : null;
    if (area != null && (area.startsWith(HEAP) || area.equals(OVERHEAD))) {
      wasHeapFull = true;
    }
    boolean isFull = METASPACE.equals(area) || CLASS_SPACE.equals(area);
    if (isFull) {
      reserve = null;
    }
    return isFull;
  }

  /**
   * Returns whether the heap has been full.
   *
   * @return true from the first recorded error about the heap until the process ends
   */
  public static boolean wasHeapFull() {
    return wasHeapFull;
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
