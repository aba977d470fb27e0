package io.balsa.raft.transport.netty;

import io.balsa.raft.internal.support.BackgroundLogger;
import java.util.ArrayList;
import java.util.Locale;
import org.slf4j.event.Level;
import org.slf4j.helpers.MessageFormatter;

/** Collects log lines above DEBUG, each as "level text". */
public final class LogLines extends ArrayList<String> {
  private static final long serialVersionUID = 1L;

  public BackgroundLogger logger() {
    return new BackgroundLogger(LogLines.class) {
      @Override
      public void log(Level level, String text, Object... values) {
        String line = MessageFormatter.arrayFormat(text, values).getMessage();
        if (level != Level.DEBUG) {
          add(level.name().toLowerCase(Locale.ROOT) + " " + line);
        }
      }
    };
  }
}
