package io.balsa.raft.internal.clientsession;

import io.balsa.raft.Session;
import io.balsa.raft.internal.support.ApplicationFuture;
import io.balsa.raft.internal.support.BackgroundLogger;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/** Runs the actions of {@link Session#onEnd}, once each. Thread-safe. */
final class EndNotifier {
  private static final BackgroundLogger LOG = new BackgroundLogger(Session.class);

  private final Executor callbacks;

  /** The futures that run the actions, until they are on their way to a thread. */
  private final Queue<ApplicationFuture<Void>> notices = new ConcurrentLinkedQueue<>();

  private volatile boolean isAnnounced;

  EndNotifier(Executor callbacks) {
    this.callbacks = callbacks;
  }

  void add(long session, Runnable action) {
    ApplicationFuture<Void> notice = new ApplicationFuture<>(callbacks);
    notice.prioritize();
    notice.thenRun(() -> run(session, action));
    notices.add(notice);
    if (isAnnounced) {
      announce();
    }
  }

  /** Announces that the cluster may have ended the session. This is never taken back. */
  void announce() {
    isAnnounced = true;
    ApplicationFuture<Void> notice;
    while ((notice = notices.peek()) != null) {
      notice.succeed(null);
      notices.remove(notice);
    }
  }

  boolean isAnnounced() {
    return isAnnounced;
  }

  private static void run(long session, Runnable action) {
    try {
      action.run();
    } catch (Throwable e) {
      LOG.warn("an action for the end of session {} threw an exception", session, e);
    }
  }
}
