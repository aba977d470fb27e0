package io.balsa.raft.testkit.disk;

import java.io.IOException;

/**
 * Called before each operation of a process on a {@link SimulatedDisk}.
 *
 * <ul>
 *   <li>An interceptor may block and may call the disk, because it runs on the thread of the
 *       process and holds no lock of the disk.
 *   <li>An interceptor may kill the process or cut the power, and the operation then fails. The
 *       disk decides at random whether the failed operation took effect, and how many bytes of a
 *       failed write were written.
 * </ul>
 */
@FunctionalInterface
public interface DiskInterceptor {
  /**
   * Decides whether an operation may run. The operation runs if this method returns.
   *
   * @param operation the operation that is about to run
   * @throws TornWriteException if a write must fail after some of its bytes
   * @throws IOException if the operation must fail without effect. After a failed force, later
   *     forces do not write the changes again, as after {@link SimulatedDisk#failForce}
   */
  void before(Operation operation) throws IOException;
}
