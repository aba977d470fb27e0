package io.balsa.raft.internal.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.fakes.Spin;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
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
          Spin.until(
              "the next task is queued", () -> !BackgroundLogger.WRITER.getQueue().isEmpty());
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
            new Target(() -> {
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
  void survivesLoggerThatThrows() {
    boolean[] fails = {true};
    BackgroundLogger log =
        new BackgroundLogger(
            new Target(() -> {
              if (fails[0]) {
                fails[0] = false;
                throw new IllegalStateException("on purpose");
              }
            }));
    log.info("lost");
    log.info("written");
    assertThat(BackgroundLogger.flush(SECONDS)).isTrue();
    assertThat(lines).hasSize(2).first().asString().startsWith("WARN 1 log lines were lost");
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
  void tr05_limitedLoggerDropsRepetitionsAndFloods() {
    BackgroundLogger log = new BackgroundLogger(new Target(() -> {})).limited("n1", () -> 0);
    for (int i = 0; i < 100; i++) {
      log.warn("closed {}", "10.0.0." + i);
      log.warn("refused {}", "10.0.0.4:" + (40_000 + i));
    }
    log.warn("refused {}", "10.0.0.5:1");
    assertThat(BackgroundLogger.flush(SECONDS)).isTrue();
    assertThat(lines).filteredOn(line -> line.contains("closed")).hasSize(10);
    assertThat(lines)
        .filteredOn(line -> line.contains("refused"))
        .containsExactly("WARN n1: refused 10.0.0.4:40000", "WARN n1: refused 10.0.0.5:1");
  }

  @Test
  void textOfUsersForgesNoLine() {
    BackgroundLogger log = new BackgroundLogger(new Target(() -> {}));
    log.error("lock {}", "a\u001b[2J\nINFO ü", new IllegalStateException("b\r\nINFO"));
    assertThat(BackgroundLogger.flush(SECONDS)).isTrue();
    assertThat(lines).contains("ERROR lock a [2J INFO ü java.lang.IllegalStateException: b  INFO");
  }
}
