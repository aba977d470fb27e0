package io.balsa.raft.internal.support;

import java.util.Map;
import org.slf4j.MDC;

/**
 * The state of a thread that user code can change and forget: the interrupt flag, the context class
 * loader and the logging context. It is restored after each call, so that it does not reach the
 * next.
 */
public final class ThreadState {
  private final ClassLoader loader;
  private final Map<String, String> loggingContext;

  private ThreadState(ClassLoader loader, Map<String, String> loggingContext) {
    this.loader = loader;
    this.loggingContext = loggingContext;
  }

  /** Returns the present state of the calling thread. */
  public static ThreadState ofCurrentThread() {
    return new ThreadState(
        Thread.currentThread().getContextClassLoader(), MDC.getCopyOfContextMap());
  }

  /** Called on the thread whose state this is. */
  public void restore() {
    Thread.interrupted();
    Thread thread = Thread.currentThread();
    if (thread.getContextClassLoader() != loader) {
      thread.setContextClassLoader(loader);
    }
    Map<String, String> now = MDC.getCopyOfContextMap();
    if (now != null && !now.equals(loggingContext)) {
      MDC.clear();
    }
    if (loggingContext != null && !loggingContext.equals(now)) {
      MDC.setContextMap(loggingContext);
    }
  }
}
