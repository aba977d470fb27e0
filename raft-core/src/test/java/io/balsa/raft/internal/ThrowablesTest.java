package io.balsa.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** An error in the description of an exception would let the query of a client fail the node. */
class ThrowablesTest {
  private static Throwable withMessageThatThrows(Error error) {
    return new RuntimeException() {
      @Override
      public String getMessage() {
        throw error;
      }
    };
  }

  @Test
  void replacesExceptionWithUnreadableCause() {
    Throwable cause = withMessageThatThrows(new NoClassDefFoundError("Formatter"));
    assertThat(Throwables.readable(new CompletionException("readable", cause)).getMessage())
        .startsWith("java.util.concurrent.CompletionException: readable (");
  }

  @Test
  void keepsExceptionWhoseCausesFormACycle() {
    Throwable first = new RuntimeException("first");
    first.initCause(new RuntimeException("second", first));
    assertThat(Throwables.readable(first)).isSameAs(first);
  }

  @Test
  void replacesExceptionWhoseMessageExceedsTheHeap() {
    Throwable thrown = withMessageThatThrows(new OutOfMemoryError());
    assertThat(Throwables.readable(thrown).getClass()).isEqualTo(RuntimeException.class);
  }

  @Test
  void shortensHugeMessage() {
    Throwable thrown = new IllegalStateException("x".repeat(Throwables.MAX_TEXT));
    assertThat(Throwables.readable(thrown).getMessage().length()).isLessThan(400);
    assertThat(Throwables.brief(thrown)).endsWith("x...");
  }

  @Test
  void replacesAnExceptionWhoseStackIsUnreadable() {
    @SuppressWarnings("serial")
    Throwable thrown =
        new IllegalStateException("x".repeat(1 << 20)) {
          @Override
          public StackTraceElement[] getStackTrace() {
            throw this;
          }
        };
    assertThat(Throwables.readable(thrown).getStackTrace()).isNotEmpty();
  }
}
