package io.balsa.raft.transport.netty.tls;

import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.status.NodeStatus.Problem;
import io.balsa.raft.transport.netty.Tls;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The credentials in use, replaced when their certificates change.
 *
 * <ul>
 *   <li>Invalid keys are logged once, and the old credentials stay in use. The keys are read again,
 *       since a certificate may become valid later.
 *   <li>The identity never changes.
 *   <li>Any thread calls {@code current}.
 * </ul>
 */
final class ReloadingCredentials {
  private static final String REFUSAL =
      "this node refuses a certificate that has expired or is not valid yet. See the log, and check"
          + " the wall clock of this machine and of the authority";

  private final Tls tls;
  private final BackgroundLogger log;
  private volatile Credentials current;
  private volatile String lastError = "";
  private Instant nextNotice = Instant.MIN;

  ReloadingCredentials(Tls tls, BackgroundLogger log) throws IOException {
    this.tls = tls;
    this.log = log;
    this.current = new Credentials(tls, KeyMaterial.read(tls));
    warnBeforeExpiry();
  }

  Credentials current() {
    return current;
  }

  /** Reads the keys again. Returns true if new credentials are in use. */
  synchronized boolean reload() {
    boolean isNew = readKeys();
    warnBeforeExpiry();
    return isNew;
  }

  /** Logs the warning once a day. */
  private void warnBeforeExpiry() {
    Instant now = Instant.now();
    String warning = validityWarning(now);
    boolean wasClockAhead = nextNotice.isAfter(now.plus(Duration.ofDays(2)));
    if (!warning.isEmpty() && (now.isAfter(nextNotice) || wasClockAhead)) {
      nextNotice = now.plus(Duration.ofDays(1));
      log.warn("{}: {}", current.self(), warning);
    }
  }

  /** Returns the problems of the keys and certificates. Thread-safe. */
  List<Problem> problems(Instant now) {
    List<Problem> problems = new ArrayList<>();
    String validity = validityWarning(now);
    if (!validity.isEmpty() || current.refusesForDates(now)) {
      problems.add(new Problem(Condition.CERTIFICATE, validity.isEmpty() ? REFUSAL : validity));
    }
    String error = lastError;
    if (!error.isEmpty()) {
      problems.add(
          new Problem(Condition.KEYS, "new keys rejected, the old ones stay in use: " + error));
    }
    return problems;
  }

  private String validityWarning(Instant now) {
    Credentials own = current;
    if (now.isBefore(own.begin())) {
      return ("the certificate in %s is not valid before %s, so new connections may fail. Correct the"
              + " wall clock of this machine")
          .formatted(KeyMaterial.chainSource(tls), own.begin());
    }
    return now.isBefore(own.renewalDue())
        ? ""
        : "the certificate in %s %s at %s. Replace it; no restart is necessary"
            .formatted(
                KeyMaterial.chainSource(tls),
                now.isBefore(own.end()) ? "expires" : "expired",
                own.end());
  }

  private boolean readKeys() {
    try {
      KeyMaterial now = KeyMaterial.read(tls);
      if (current.continueWith(now)) {
        lastError = "";
        return false;
      }
      Credentials next = new Credentials(tls, now);
      if (!next.self().equals(current.self())) {
        throw new IOException(
            "the certificate in %s is for %s, but this process is %s"
                .formatted(KeyMaterial.chainSource(tls), next.self(), current.self()));
      }
      current = next;
      nextNotice = Instant.MIN;
      lastError = "";
      log.info("{}: now uses the new keys from {}", next.self(), KeyMaterial.chainSource(tls));
      return true;
    } catch (IOException | RuntimeException e) {
      String error = e instanceof IOException ? e.getMessage() : e.toString();
      if (!error.equals(lastError)) {
        lastError = error;
        log.warn("{}: new keys rejected, the old ones stay in use: {}", current.self(), lastError);
      }
      return false;
    }
  }
}
