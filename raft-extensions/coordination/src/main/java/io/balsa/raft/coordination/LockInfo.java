package io.balsa.raft.coordination;

import java.time.Duration;

/**
 * A grant of any process, as the cluster knows it. A semaphore has one for each holder.
 *
 * @param name the kind and the name: {@code lock/…}, {@code semaphore/…} or {@code election/…}
 * @param holder the id of the holder's node, or the name that a client has given itself
 * @param token the fencing token
 * @param age the time since the grant, by the wall clocks of the holder and the reader
 * @param waiters the number of requests that wait for this name
 * @param released whether the holder has closed the grant, and the lock only stays taken for {@link
 *     Grant#closeAfter some time}
 */
public record LockInfo(
    String name, String holder, long token, Duration age, int waiters, boolean released) {}
