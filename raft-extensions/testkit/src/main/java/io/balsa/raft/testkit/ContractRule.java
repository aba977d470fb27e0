package io.balsa.raft.testkit;

import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** A rule of {@link StateMachineContract}, which reports its violation in a few lines. */
enum ContractRule {
  DETERMINISM(
      "a state machine must be deterministic: use no clock, random number, default locale, identity hash code or static field"),
  SNAPSHOT(
      "snapshot() must capture a copy of the whole state, and restore() must replace the whole state: close each stream that the SnapshotWriter wraps around its output, and read the snapshot to its end"),
  REPLACED_STATE(
      "restore() must replace the whole state, not merge the snapshot into it: first remove all entries and reset each field, even if the snapshot is empty"),
  RESTORED_DIGEST(
      "digest() must be the same after restore(): update a running sum with every change, compute it anew from 0 in restore() or read it there if the database stores it, let snapshot() capture a copy of the whole state, close each stream that the SnapshotWriter wraps around its output, and read the snapshot to its end"),
  ARRAYS("a state machine must not modify the array of a command or of an earlier response"),
  RESULT_TYPE("execute() must return the type that the command declares with Returns, or null"),
  REJECTION("a rejected command must change nothing"),
  POISON("a state machine must execute each command, or reject it without an effect"),
  APPLIED_INDEX(
      "appliedIndex() must return the index of the last batchApplied(), which a snapshot must contain, or 0 at first"),
  BATCHES(
      "the state must not depend on where batches end: let commands and digest() see the open transaction, and undo only the rejected command, for example with a savepoint"),
  REPORTED_INDEX(
      "a state machine that keeps the effects of commands across a restart must report their index, or the node applies them twice: store context.index() with each change, and override appliedIndex() to return it"),
  DURABLE_INDEX(
      "a restart must not lower appliedIndex(): read the stored index at startup, and return only an index that is committed, also within a batch"),
  ATOMIC_INDEX(
      "after a restart, the state must be exactly that at appliedIndex(): store context.index() in the same transaction as each change, not only in batchApplied(), and read it at startup"),
  REOPENED_DIGEST(
      "after a restart, digest() must be exactly that at appliedIndex(): store the digest and context.index() in the same transaction as each change, and read both at startup"),
  REOPENED_STATE(
      "a reopened state machine must behave like one that never stopped: store each field that affects a command, and read it at startup"),
  DURABLE_RESTORE(
      "a restored state must survive a restart: restore() must store the whole state with its index and digest where startup looks for them, and later commands must write there too"),
  ATOMIC_RESTORE(
      "a failed restore() must keep the old state and its index: read the whole snapshot into new files, switch to them with one atomic rename, and delete leftovers at startup"),
  FROZEN_SNAPSHOT(
      "a snapshot must keep the state of its moment: let snapshot() capture files or a read transaction that no later call changes, and never read the live database in the writer"),
  SNAPSHOT_ACROSS_RESTORE(
      "after a restore(), an earlier snapshot's writer must write its own state or throw an IOException: give each snapshot its own files, and never read the live database in the writer"),
  RESTORE_WITH_OPEN_SNAPSHOT(
      "restore() must replace the whole state even while a snapshot is open: close the connections of open snapshots before you replace the database's files"),
  OLD_COMMANDS(
      "a release must execute old commands as before: keep stored names (of a field or enum constant with @JsonProperty), and put new checks and results behind context.version()"),
  OLD_DIGESTS(
      "old commands must lead to the same digest() as before: keep stored names with @JsonProperty, put a new formula or effect behind context.version(), and hash with EntryHash, because the hashCode of an enum differs between processes"),
  OLD_ROWS(
      "old commands must write the same rows as before: leave a new field or table empty until its context.version() is active, give it no default in a constructor, and keep stored names"),
  OLD_SNAPSHOTS(
      "a release must restore old snapshots: keep stored names with @JsonProperty, let constructors accept all old values, and expect null in a new field"),
  OLD_STATES(
      "old commands and old snapshots must lead to the same state: keep stored names with @JsonProperty, put a new effect behind context.version(), and expect null in a new field");

  /** The characters that a report shows on each side of the first difference. */
  private static final int CONTEXT = 60;

  final String text;

  ContractRule(String text) {
    this.text = text;
  }

  /** Returns the rule that is broken if the states are equal, but their digests are not. */
  ContractRule ofDigest() {
    return switch (this) {
      case SNAPSHOT -> RESTORED_DIGEST;
      case ATOMIC_INDEX -> REOPENED_DIGEST;
      default -> this;
    };
  }

  /**
   * Throws an {@link AssertionError} unless two values are equal. The subject is a format string.
   */
  void check(
      @Nullable Object expected, @Nullable Object actual, String subject, Object... arguments) {
    if (!Objects.deepEquals(expected, actual)) {
      throw difference(expected, actual, subject.formatted(arguments));
    }
  }

  /** Reports a value that is not as expected. */
  AssertionError difference(@Nullable Object expected, @Nullable Object actual, String subject) {
    String first = describe(expected);
    String second = describe(actual);
    int difference = Math.max(0, Arrays.mismatch(first.toCharArray(), second.toCharArray()));
    return new AssertionError(
        "%s%n  first difference: %s%n  expected: %s%n   but was: %s"
            .formatted(text, subject, excerpt(first, difference), excerpt(second, difference)));
  }

  /** Returns the result of an action, and reports its exception as a violation. */
  <T> T call(Callable<T> action, String subject, Object... arguments) {
    try {
      return action.call();
    } catch (Exception e) {
      throw new AssertionError(
          "%s%n  first difference: %s%n  threw: %s"
              .formatted(text, subject.formatted(arguments), e),
          e);
    }
  }

  /** Reports an input after which a call has failed. */
  AssertionError failure(String input, Object call, Throwable cause) {
    String report =
        """
        %s
          input: %s
          failed in: %s
          with: %s
          before the first release: validate in the record's constructor, or throw a CommandRejectedException
          after a release: raise the version, and reject in execute() or apply() only from that context.version() on, because the log may hold such a value
          if the application validates all commands before it proposes them: return false from respondsToInvalidCommands()\
        """;
    String message = report.formatted(text, input, call, cause);
    return new AssertionError(message.replaceAll("(?m)^(.{300}).+", "$1..."), cause);
  }

  private static String describe(@Nullable Object value) {
    if (value instanceof byte[] bytes) {
      return ContractReplica.text(bytes);
    }
    String inBrackets = Arrays.deepToString(new Object[] {value}); // for arrays of any type
    return inBrackets.substring(1, inBrackets.length() - 1);
  }

  /** Returns the part of a text around a position. */
  static String excerpt(String text, int position) {
    int from = Math.max(0, position - CONTEXT);
    int to = Math.min(text.length(), from + 2 * CONTEXT);
    return (from > 0 ? "..." : "") + text.substring(from, to) + (to < text.length() ? "..." : "");
  }
}
