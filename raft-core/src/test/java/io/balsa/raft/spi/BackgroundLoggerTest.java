package io.balsa.raft.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/** A logger that blocks or fails costs log lines and nothing else. */
class BackgroundLoggerTest {
  private static final long SECONDS = 30_000;

  private final List<String> lines = new CopyOnWriteArrayList<>();

  /** Collects the lines at INFO and above, after something else. */
  private final class Target extends LegacyAbstractLogger {
    private static final long serialVersionUID = 1L;
    private final transient Runnable before;

    Target(Runnable before) {
      this.before = before;
      this.name = "target";
    }

    @Override
    protected String getFullyQualifiedCallerName() {
      return null;
    }

    @Override
    protected void handleNormalizedLoggingCall(
        Level level, Marker marker, String pattern, Object[] arguments, Throwable failure) {
      before.run();
      String text = MessageFormatter.basicArrayFormat(pattern, arguments);
      lines.add(level + " " + text + (failure == null ? "" : " " + failure.getMessage()));
    }

    @Override
    public boolean isTraceEnabled() {
      return false;
    }

    @Override
    public boolean isDebugEnabled() {
      return false;
    }

    @Override
    public boolean isInfoEnabled() {
      return true;
    }

    @Override
    public boolean isWarnEnabled() {
      return true;
    }

    @Override
    public boolean isErrorEnabled() {
      return true;
    }
  }

  /** The process may end at once, and the lines name the cause. */
  @Test
  void startThatFailsWaitsForTheLines() throws InterruptedException {
    CountDownLatch hasWaited = new CountDownLatch(1);
    Runnable untilNextTask =
        () -> {
          while (BackgroundLogger.WRITER.getQueue().isEmpty()) {
            Thread.yield();
          }
          hasWaited.countDown();
        };
    new BackgroundLogger(new Target(untilNextTask)).error("the cause");
    StateMachine none =
        (StateMachine)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {StateMachine.class},
                (p, m, a) -> null);
    assertThatThrownBy(RaftNode.builder("n1", none)::start)
        .isInstanceOf(IllegalStateException.class);
    assertThat(hasWaited.await(SECONDS, TimeUnit.MILLISECONDS)).isTrue();
  }

  @Test
  void writesLinesInOrder() {
    BackgroundLogger log = new BackgroundLogger(new Target(() -> {}));
    log.debug("hidden");
    log.info("plain");
    log.warn("{} and {}", 1, 2);
    log.error("failed {}", "here", new IllegalStateException("cause"));
    assertThat(BackgroundLogger.flush(SECONDS)).isTrue();
    assertThat(lines).containsExactly("INFO plain", "WARN 1 and 2", "ERROR failed here cause");
  }

  @Test
  void dropsAndCountsLinesWhileLoggerBlocks() {
    CountDownLatch release = new CountDownLatch(1);
    BackgroundLogger log =
        new BackgroundLogger(
            new Target(
                () -> {
                  try {
                    release.await();
                  } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                  }
                }));
    int more = 10;
    for (int i = 0; i <= BackgroundLogger.CAPACITY + more; i++) {
      log.info("line {}", i);
    }
    assertThat(lines).isEmpty();
    release.countDown();
    assertThat(BackgroundLogger.flush(SECONDS)).isTrue();
    log.info("after");
    assertThat(BackgroundLogger.flush(SECONDS)).isTrue();
    assertThat(lines).anyMatch(line -> line.matches("WARN \\d+ log lines were lost.*"));
  }

  @Test
  void reportsALostLineWithoutAnotherLine() {
    Runnable fail =
        () -> {
          throw new OutOfMemoryError("on purpose");
        };
    new BackgroundLogger(new Target(fail)).error("lost");
    assertThat(BackgroundLogger.flush(SECONDS)).isTrue();
    BackgroundLogger.startWriter();
    assertThat(BackgroundLogger.flush(SECONDS)).isTrue();
    new BackgroundLogger(new Target(() -> {})).info("later");
    assertThat(BackgroundLogger.flush(SECONDS)).isTrue();
    assertThat(lines).as("the report came before").containsExactly("INFO later");
  }

  @Test
  void survivesLoggerThatThrows() {
    boolean[] fails = {true};
    BackgroundLogger log =
        new BackgroundLogger(
            new Target(
                () -> {
                  if (fails[0]) {
                    fails[0] = false;
                    throw new StackOverflowError("on purpose");
                  }
                }));
    log.info("lost");
    log.info("written");
    assertThat(BackgroundLogger.flush(SECONDS)).isTrue();
    assertThat(lines).hasSize(2).first().asString().startsWith("WARN 1 log lines were lost");
  }

  /** For example, the method {@code getMessage} of an exception of the service throws. */
  @Test
  void writesLineWithoutACauseThatTheBackendCannotWrite() {
    AtomicBoolean hasFailed = new AtomicBoolean();
    Runnable failOnce =
        () -> {
          if (!hasFailed.getAndSet(true)) {
            throw new IllegalStateException("on purpose");
          }
        };
    new BackgroundLogger(new Target(failOnce)).error("the task has failed", new Error());
    assertThat(BackgroundLogger.flush(SECONDS)).isTrue();
    assertThat(lines).singleElement().asString().startsWith("ERROR the task has failed");
  }

  /** The lines name the cause of the lack, for example a service with too many threads. */
  @Test
  void retainedThreadWritesTheLinesWhileNoOtherIsFree() {
    ThreadPoolExecutor writer = BackgroundLogger.WRITER;
    ThreadFactory threads = writer.getThreadFactory();
    BackgroundLogger log = new BackgroundLogger(new Target(() -> {}));
    BackgroundLogger.retainThread();
    BackgroundLogger.retainThread();
    BackgroundLogger.releaseThread();
    try {
      writer.setKeepAliveTime(1, TimeUnit.MICROSECONDS);
      writer.setThreadFactory(
          task -> {
            throw new OutOfMemoryError("unable to create native thread");
          });
      assertThat(writer.allowsCoreThreadTimeOut()).isFalse();
      log.warn("no thread is free");
      assertThat(BackgroundLogger.flush(SECONDS)).isTrue();
    } finally {
      writer.setThreadFactory(threads);
      writer.setKeepAliveTime(1, TimeUnit.SECONDS);
      BackgroundLogger.releaseThread();
    }
    assertThat(lines).containsExactly("WARN no thread is free");
    assertThat(writer.allowsCoreThreadTimeOut()).isTrue();
  }

  /** The thread that writes the lines ends when it is idle, here between two calls. */
  @Test
  void flushesWhileWriterEnds() {
    BackgroundLogger.WRITER.setKeepAliveTime(1, TimeUnit.MICROSECONDS);
    try {
      for (int i = 0; i < 5_000; i++) {
        assertThat(BackgroundLogger.flush(10_000)).isTrue();
      }
    } finally {
      BackgroundLogger.WRITER.setKeepAliveTime(1, TimeUnit.SECONDS);
    }
  }

  @Test
  void namesTheCauseOnceInStandardErrorIfNoLineCanBeWritten() {
    PrintStream original = System.err;
    try {
      for (Error error : List.of(new OutOfMemoryError(), new AssertionError())) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        System.setErr(new PrintStream(text, true, StandardCharsets.UTF_8));
        BackgroundLogger log =
            new BackgroundLogger(
                new Target(
                    () -> {
                      throw error;
                    }));
        for (int i = 0; i < 4; i++) {
          log.error("lost");
        }
        new BackgroundLogger(new Target(() -> {})).info("later");
        assertThat(BackgroundLogger.flush(SECONDS)).isTrue();
        assertThat(text.toString(StandardCharsets.UTF_8))
            .containsOnlyOnce("cannot write its log")
            .contains(error instanceof OutOfMemoryError ? "no memory left" : "backend throws");
      }
    } finally {
      System.setErr(original);
    }
  }

  /** A healthy client logs nothing, so its first line may be about a jar that it cannot read. */
  @Test
  void firstLineNeedsNoJar() throws Exception {
    URL[] jars = {jarOf(BackgroundLogger.class), jarOf(Level.class)};
    Object logger;
    try (URLClassLoader loader = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader())) {
      Class<?> type = loader.loadClass(BackgroundLogger.class.getName());
      logger = type.getConstructor(Class.class).newInstance(getClass());
    }
    Method error = logger.getClass().getMethod("error", String.class, Throwable.class);
    assertThatCode(() -> error.invoke(logger, "fault", new Error())).doesNotThrowAnyException();
  }

  private static URL jarOf(Class<?> type) {
    return type.getProtectionDomain().getCodeSource().getLocation();
  }
}
