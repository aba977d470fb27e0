package io.balsa.raft.coordination;

/**
 * Lets a caller at the end of its stack fail before its request has an effect.
 *
 * <p>A request runs callbacks and takes monitors and locks on the thread of its caller. A stack
 * overflow in this code could stop the requests of all other callers, without an exception.
 */
final class StackReserve {
  /** About 6 KiB in compiled code, and 40 KiB in the interpreter. */
  private static final int FRAMES = 400;

  private StackReserve() {}

  /**
   * Returns if the stack has room for a request.
   *
   * @throws StackOverflowError if it has none
   */
  static void check() {
    descend(FRAMES);
  }

  private static int descend(int frames) {
    return frames == 0 ? 0 : descend(frames - 1) + 1;
  }
}
