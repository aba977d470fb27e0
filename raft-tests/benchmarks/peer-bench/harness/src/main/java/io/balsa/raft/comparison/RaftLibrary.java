package io.balsa.raft.comparison;

import java.util.List;

/**
 * A Raft library in the comparison. Each implementation has a public constructor without
 * parameters, and is named in {@code META-INF/services}.
 *
 * <p>The state machine of each library adds up the lengths of all commands, and returns the sum as
 * the result of each command and read: as a number, or as the 8 bytes of a number.
 */
public interface RaftLibrary {
  /** The system property with the text behind "+" in the name of the measured library. */
  String VARIANT_PROPERTY = "comparison.variant";

  /** Returns false for the variant "untuned", which shows whether the tuning helps on a machine. */
  static boolean isTuned() {
    return !System.getProperty(VARIANT_PROPERTY, "").equals("untuned");
  }

  /**
   * Starts a member, which syncs each command to disk before it acknowledges the command. The other
   * members may run in other processes.
   *
   * @param setup the same for all members
   * @param index the number of the member, from 0
   */
  Member start(Setup setup, int index) throws Exception;

  /**
   * Starts the members of many groups, which share a port.
   *
   * @param setup the same for all members
   * @param index the number of the members in their groups, from 0
   * @return the member of each group, in the same order for each index
   */
  default List<Member> startGroups(Setup setup, int index) throws Exception {
    throw new UnsupportedOperationException("this library has one group for each port");
  }

  /**
   * Returns whether a quorum confirms the leadership for each read. Without that, a leader that has
   * been replaced can return an old value.
   */
  default boolean hasQuorumReads() {
    return true;
  }
}
