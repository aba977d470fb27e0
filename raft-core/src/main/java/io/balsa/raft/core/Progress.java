package io.balsa.raft.core;

/**
 * A leader's knowledge of one follower's log (section 3.5), and the messages in flight to it.
 *
 * <ul>
 *   <li>{@code matchIndex < nextIndex}; {@code matchIndex} never falls.
 *   <li>A follower is <em>probed</em>, one message at a time, until it confirms where the logs
 *       match. Then entries are <em>streamed</em>: {@code nextIndex} runs ahead of the
 *       acknowledgements, within a window of messages and bytes.
 *   <li>After a timeout the follower is probed until it confirms an entry that was sent only once.
 *       Otherwise a slow follower would get the whole window twice.
 *   <li>{@code waiting}: a message is in flight for which {@code nextIndex} did not advance. It is
 *       a probe, or a part of the log whose size is unknown. No other entries are sent meanwhile.
 * </ul>
 */
final class Progress {
  /** Limits the cost for a busy writer, whose next entry carries the commit index anyway. */
  static final int ANNOUNCEMENTS_PER_TICK = 4;

  private static final long NEVER = -1;

  /** Limits {@link #timeout} to this multiple of the shortest timeout for streamed messages. */
  private static final long MAX_TIMEOUT_FACTOR = 4;

  /** The value of {@link #resentUpTo} while the last index of a resent message is unknown. */
  private static final long UNTIL_NEXT_MATCH = Long.MAX_VALUE;

  /** A ring buffer with the last index of each streamed message in flight. */
  private final long[] sentIndexes;

  private final long[] sentBytes;
  private final long maxBytes;

  /** The slot of the oldest message in {@link #sentIndexes} and {@link #sentBytes}. */
  private int oldest;

  /** The number of streamed messages that the follower has not acknowledged. */
  private int inFlight;

  private long bytesInFlight;

  /** The highest index up to which the follower's log is known to match. */
  private long matchIndex;

  /** The index of the next entry to send. */
  private long nextIndex;

  /** Whether entries are streamed. Otherwise, the follower is probed. */
  private boolean streaming;

  /** Whether a message in flight must be acknowledged before the next one is sent. */
  private boolean waiting;

  /** The highest round that the follower has acknowledged. */
  private long ackedRound;

  /** The latest tick at which the match advanced, or a message was sent with none in flight. */
  private long progressedAt;

  /** The tick at which {@link #ackedRound} last rose. */
  private long ackedAt = NEVER;

  /** Whether a connection has ended since {@link #ackedAt}. */
  private boolean isDisconnected;

  private boolean lags;

  /**
   * The ticks without progress after which messages count as lost, within the bounds of {@link
   * #expireOverdue}. Twice the latest wait for a match, or twice the timeout that has expired.
   */
  private long timeout;

  /** How often the last entry in flight was sent again since the latest match or probe. */
  private int tailRepetitions;

  /** Entries up to this index may be in flight more than once. */
  private long resentUpTo = NEVER;

  /** The commit index that the follower learns from the latest heartbeat. */
  private long announcedIndex;

  private int announcementsLeft = ANNOUNCEMENTS_PER_TICK;

  Progress(RaftOptions options, long nextIndex) {
    sentIndexes = new long[options.maxInFlightMessages()];
    sentBytes = new long[options.maxInFlightMessages()];
    maxBytes = options.maxInFlightBytes();
    this.nextIndex = nextIndex;
  }

  long matchIndex() {
    return matchIndex;
  }

  long nextIndex() {
    return nextIndex;
  }

  long ackedRound() {
    return ackedRound;
  }

  void acked(long round, long now) {
    if (round > ackedRound) {
      ackedRound = round;
      ackedAt = now;
      isDisconnected = false;
    }
  }

  boolean hasAcknowledged() {
    return ackedAt != NEVER;
  }

  /** Returns the number of ticks since the last acknowledgement, or since the election. */
  long silentTicks(long now) {
    return hasAcknowledged() ? now - ackedAt : now;
  }

  /**
   * Returns whether the follower acknowledged a new round within a number of ticks, and after its
   * latest disconnection. A quiescent leader has no ticks, so only the disconnection shows a
   * failure.
   */
  boolean isActive(long now, long timeout) {
    return hasAcknowledged() && !isDisconnected && now - ackedAt < timeout;
  }

  /** Returns whether the state of the follower is so far behind its log that it should not lead. */
  boolean lags() {
    return lags;
  }

  void setLags(boolean reported) {
    lags = reported;
  }

  boolean hasRoom() {
    return !waiting
        && (!streaming
            || (inFlight < sentIndexes.length && (inFlight == 0 || bytesInFlight < maxBytes)));
  }

  boolean isStreaming() {
    return streaming;
  }

  private boolean hasMessagesInFlight() {
    return waiting || inFlight > 0;
  }

  /** Records a streamed message with entries up to an index. */
  void sent(long lastIndex, long bytes, long now) {
    if (!hasMessagesInFlight()) {
      progressedAt = now;
    }
    int slot = (oldest + inFlight) % sentIndexes.length;
    sentIndexes[slot] = lastIndex;
    sentBytes[slot] = bytes;
    inFlight++;
    bytesInFlight += bytes;
    nextIndex = lastIndex + 1;
  }

  /** Records a message that must be acknowledged before the next one. */
  void sentAndWaits(long now) {
    if (!hasMessagesInFlight()) {
      progressedAt = now;
    }
    waiting = true;
  }

  /** Records a heartbeat. It lets the follower commit only the entries that it has confirmed. */
  void sentHeartbeat(long commitIndex) {
    announcedIndex = Math.min(commitIndex, matchIndex);
  }

  /** Returns whether to announce a commit index now, and counts it against the limit of a tick. */
  boolean takeAnnouncement(long commitIndex) {
    if (matchIndex < commitIndex || announcedIndex >= commitIndex || announcementsLeft == 0) {
      return false;
    }
    announcementsLeft--;
    return true;
  }

  void renewAnnouncements() {
    announcementsLeft = ANNOUNCEMENTS_PER_TICK;
  }

  /**
   * Records that the follower's log matches up to an index. Returns true if the index is higher
   * than the previous one.
   *
   * @param logStart the start of the leader's log. A heartbeat confirms this index, so a match up
   *     to it says nothing about the speed of the messages in flight
   */
  boolean matched(long index, long logStart, long now) {
    streaming |= index >= nextIndex - 1 && index > resentUpTo;
    if (index <= matchIndex) {
      return false;
    }
    matchIndex = index;
    if (index > logStart) {
      if (index > resentUpTo) {
        timeout = 2 * (now - progressedAt);
      }
      if (resentUpTo == UNTIL_NEXT_MATCH) {
        resentUpTo = index;
      }
      progressedAt = now;
      tailRepetitions = 0;
    }
    if (index >= nextIndex) {
      nextIndex = index + 1;
      waiting = false;
    }
    while (inFlight > 0 && sentIndexes[oldest] <= index) {
      bytesInFlight -= sentBytes[oldest];
      oldest = (oldest + 1) % sentIndexes.length;
      inFlight--;
    }
    return true;
  }

  /** Returns whether a rejection refers to the last probe, and not to an earlier one. */
  boolean isRejectedBy(long previousIndex) {
    return previousIndex > matchIndex && (streaming || previousIndex == nextIndex - 1);
  }

  /** Forgets the messages in flight and probes whether the logs match right before an index. */
  void probe(long index) {
    nextIndex = Math.max(index, matchIndex + 1);
    streaming = false;
    waiting = false;
    inFlight = 0;
    bytesInFlight = 0;
    tailRepetitions = 0;
  }

  /**
   * Assumes that the messages in flight are lost. Entries that were never confirmed are probed from
   * the same position, since a probe from the start would resend the whole log.
   */
  void lost() {
    probe(streaming ? matchIndex + 1 : nextIndex);
  }

  void disconnected() {
    isDisconnected = true;
    lost();
  }

  /** Ends the backoff, because messages that were sent without a connection are lost, not slow. */
  void connected() {
    timeout = 0;
    if (hasMessagesInFlight()) {
      lost();
    }
  }

  /**
   * Assumes that overdue messages are lost, although the follower responds to others. On a slow
   * link they may still arrive, behind which the repetition would queue. So the timeout doubles
   * each time. It shrinks again once an entry that was sent only once is confirmed.
   */
  void expireOverdue(long now, long probeTimeout, long streamTimeout) {
    long least = streaming ? streamTimeout : probeTimeout;
    long limit = Math.min(Math.max(timeout, least), MAX_TIMEOUT_FACTOR * streamTimeout);
    if (hasMessagesInFlight() && now - progressedAt >= limit) {
      resentUpTo = waiting ? UNTIL_NEXT_MATCH : Math.max(resentUpTo, nextIndex - 1);
      timeout = 2 * limit;
      lost();
    }
  }

  /**
   * Returns whether to send the last entry in flight again, because the follower responds to
   * heartbeats only. Its response shows whether an entry or an acknowledgement was lost. The
   * interval doubles with each repetition, for slow links and disks.
   */
  boolean repeatsTail(long now, long leastTicks) {
    if (inFlight == 0 || now - progressedAt < Math.max(timeout, leastTicks) << tailRepetitions) {
      return false;
    }
    tailRepetitions++;
    return true;
  }

  void checkInvariants(long lastIndex) {
    assert matchIndex < nextIndex : "match index " + matchIndex + " >= next index " + nextIndex;
    assert nextIndex <= lastIndex + 1 : "next index " + nextIndex + " skips " + (lastIndex + 1);
  }
}
