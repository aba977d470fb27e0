package io.balsa.raft.spi;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOPLogger;

/**
 * A logger that never blocks its caller and never throws, even if memory is exhausted. The threads
 * that send heartbeats and votes use this logger, because a logging backend can block, for example
 * on a full disk or a slow network.
 *
 * <p>The calling thread formats each message, and one daemon thread for the whole process writes
 * all messages. If 1,000 lines are waiting to be written, the logger drops further lines. A later
 * line reports the number of dropped lines. If the backend cannot write that line either, {@link
 * System#err} gets a fixed text, which needs no memory.
 */
public class BackgroundLogger {
  static final int CAPACITY = 1_000;
  private static final AtomicLong DROPPED = new AtomicLong();
  private static final Runnable REPORT_DROPPED =
      new BackgroundLogger(BackgroundLogger.class)::reportDropped;

  private static final byte[] NO_MEMORY =
      lastResort("the process has no memory left (OutOfMemoryError). Restart the process");
  private static final byte[] NO_BACKEND = lastResort("the logging backend throws exceptions");

  /** Whether {@link System#err} has a line about the lines that are lost now. */
  private static volatile boolean hasUsedLastResort;

  /** The number of callers that retain the thread. */
  private static volatile int users;

  /** Unless it is retained, the thread ends after an idle second, so it holds no class loader. */
  static final ThreadPoolExecutor WRITER =
      new ThreadPoolExecutor(1, 1, 1, TimeUnit.SECONDS, new Lines(), BackgroundLogger::newThread);

  static {
    WRITER.allowCoreThreadTimeOut(true);
    // The first calls need memory and readable jars, and may come with the first fault.
    BackgroundLogger silent = new BackgroundLogger(NOPLogger.NOP_LOGGER);
    silent.isEnabled(Level.ERROR);
    silent.line(Level.ERROR, "{}", 1, new Error()).run();
    LockSupport.parkNanos(0);
    new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.US_ASCII)
        .write(NO_MEMORY, 0, 0);
  }

  private final Logger target;

  /**
   * Creates a logger with the name of the given class.
   *
   * @param type the class that logs
   */
  public BackgroundLogger(Class<?> type) {
    this(LoggerFactory.getLogger(type));
  }

  BackgroundLogger(Logger target) {
    this.target = target;
  }

  /** Keeps a retained thread alive without memory, because no new thread could start then. */
  private static final class Lines extends ArrayBlockingQueue<Runnable> {
    private static final long serialVersionUID = 1L;
    private static final long PAUSE_NANOS = 1_000_000_000;

    Lines() {
      super(CAPACITY);
    }

    @Override
    public Runnable take() throws InterruptedException {
      Runnable line = null;
      try {
        line = poll(PAUSE_NANOS, TimeUnit.NANOSECONDS);
      } catch (OutOfMemoryError e) {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
      return line == null ? REPORT_DROPPED : line;
    }
  }

  private static byte[] lastResort(String cause) {
    String line = "ERROR Balsa cannot write its log, and nodes or clients may have failed: ";
    return (line + cause + System.lineSeparator()).getBytes(StandardCharsets.US_ASCII);
  }

  private static Thread newThread(Runnable run) {
    Thread thread = new Thread(null, run, "balsa-log", 0, false);
    thread.setContextClassLoader(BackgroundLogger.class.getClassLoader());
    thread.setDaemon(true);
    return thread;
  }

  /**
   * Waits until all lines that were logged before this call are written, or until a timeout.
   *
   * @param millis the longest wait, in milliseconds
   * @return false if the timeout expired, no thread can be started, or the thread was interrupted;
   *     its interrupt flag is then set
   */
  public static boolean flush(long millis) {
    CountDownLatch written = new CountDownLatch(1);
    try {
      boolean isQueued = WRITER.getQueue().offer(written::countDown, millis, TimeUnit.MILLISECONDS);
      WRITER.prestartCoreThread();
      return isQueued && written.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (OutOfMemoryError e) {
      return false; // no thread can be started
    }
  }

  /**
   * Logs a line at the level DEBUG.
   *
   * @param text the text, with {@code {}} for each value
   * @param values the values, and a {@code Throwable} at the end if there is one
   */
  public final void debug(String text, Object... values) {
    log(Level.DEBUG, text, values);
  }

  /**
   * Logs a line at the level INFO.
   *
   * @param text see {@link #debug}
   * @param values see {@link #debug}
   */
  public final void info(String text, Object... values) {
    log(Level.INFO, text, values);
  }

  /**
   * Logs a line at the level WARN.
   *
   * @param text see {@link #debug}
   * @param values see {@link #debug}
   */
  public final void warn(String text, Object... values) {
    log(Level.WARN, text, values);
  }

  /**
   * Logs a line at the level ERROR.
   *
   * @param text see {@link #debug}
   * @param values see {@link #debug}
   */
  public final void error(String text, Object... values) {
    log(Level.ERROR, text, values);
  }

  /**
   * Logs an error. The call needs no memory, unlike one with an array of values, so the last
   * handler of a thread can use it.
   *
   * @param text the text. A literal needs memory when it is first used, so pass a field
   * @param cause the error
   */
  public final void error(String text, Throwable cause) {
    try {
      log(Level.ERROR, text, cause);
    } catch (OutOfMemoryError e) {
      DROPPED.incrementAndGet();
    }
  }

  /**
   * Logs a line.
   *
   * @param level the level
   * @param text see {@link #debug}
   * @param values see {@link #debug}
   */
  public void log(Level level, String text, Object... values) {
    try {
      if (isEnabled(level)) {
        DROPPED.addAndGet(WRITER.getQueue().offer(line(level, text, values)) ? 0 : 1);
        startThread();
      }
    } catch (Throwable e) { // for example, there is no memory for the line
      DROPPED.incrementAndGet();
    }
  }

  /**
   * Starts the thread that writes the lines, if it is needed, and reports dropped lines. Nodes and
   * clients call this periodically, because a lack of memory can end the thread.
   */
  public static void startWriter() {
    if (DROPPED.get() > 0 && WRITER.getQueue().isEmpty()) {
      WRITER.getQueue().offer(REPORT_DROPPED); // a quiet node may not write another line
    }
    startThread();
  }

  private static void startThread() {
    try {
      if (users > 0 || !WRITER.getQueue().isEmpty()) {
        WRITER.prestartCoreThread();
      }
    } catch (OutOfMemoryError e) {
      // the lines wait for the next attempt
    }
  }

  /**
   * Starts the thread that writes the lines, and keeps it until {@link #releaseThread}. A later
   * start may fail, and the lines would then name the cause.
   */
  public static synchronized void retainThread() {
    users++;
    WRITER.allowCoreThreadTimeOut(false);
    startThread();
  }

  /** Ends the effect of one call of {@link #retainThread}. */
  public static synchronized void releaseThread() {
    WRITER.allowCoreThreadTimeOut(--users == 0);
  }

  /** Calls only methods that SLF4J 1.7 has, too. */
  private boolean isEnabled(Level level) {
    return switch (level) {
      case ERROR -> target.isErrorEnabled();
      case WARN -> target.isWarnEnabled();
      case INFO -> target.isInfoEnabled();
      default -> target.isDebugEnabled();
    };
  }

  private Runnable line(Level level, String text, Object... values) {
    FormattingTuple line = MessageFormatter.arrayFormat(text, values);
    return () -> write(level, line.getMessage(), line.getThrowable());
  }

  private void write(Level level, String text, Throwable cause) {
    reportDropped();
    try {
      if (cause != null) {
        MetaspaceReserve.releaseAfter(cause); // the backend may need classes for its first line
      }
      switch (level) {
        case ERROR -> target.error(text, cause);
        case WARN -> target.warn(text, cause);
        case INFO -> target.info(text, cause);
        default -> target.debug(text, cause);
      }
    } catch (Throwable e) {
      if (cause == null) {
        DROPPED.incrementAndGet();
      } else {
        write(level, text, null); // the message of the cause may be unreadable
      }
    }
  }

  private void reportDropped() {
    long dropped = DROPPED.getAndSet(0);
    try {
      if (dropped > 0) {
        target.warn(
            "{} log lines were lost: memory was exhausted, or the logging backend failed or blocked",
            dropped);
        hasUsedLastResort = false;
      }
    } catch (OutOfMemoryError e) {
      useLastResort(dropped, NO_MEMORY);
    } catch (Throwable e) {
      useLastResort(dropped, NO_BACKEND);
    }
  }

  private static void useLastResort(long dropped, byte[] line) {
    DROPPED.addAndGet(dropped); // the next attempt tells it
    if (!hasUsedLastResort) {
      hasUsedLastResort = true;
      System.err.write(line, 0, line.length);
    }
  }
}
