package io.balsa.raft.testkit.disk;

import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/** The options with which a file was opened. */
record OpenMode(
    boolean reads,
    boolean writes,
    boolean appends,
    boolean creates,
    boolean mustCreate,
    boolean truncates,
    boolean forces) {

  static OpenMode of(Set<? extends OpenOption> options) {
    for (OpenOption option : options) {
      if (!(option instanceof StandardOpenOption) && option != LinkOption.NOFOLLOW_LINKS) {
        throw Mount.unsupported("the option " + option);
      }
    }
    boolean appends = options.contains(StandardOpenOption.APPEND);
    boolean writes = appends || options.contains(StandardOpenOption.WRITE);
    boolean truncates = options.contains(StandardOpenOption.TRUNCATE_EXISTING);
    boolean reads = options.contains(StandardOpenOption.READ);
    if (appends && (reads || truncates)) {
      throw new IllegalArgumentException(
          "a file that is open for appending cannot be read or truncated");
    }
    boolean mustCreate = options.contains(StandardOpenOption.CREATE_NEW);
    return new OpenMode(
        reads || !writes,
        writes,
        appends,
        writes && (mustCreate || options.contains(StandardOpenOption.CREATE)),
        writes && mustCreate,
        writes && truncates,
        options.contains(StandardOpenOption.SYNC) || options.contains(StandardOpenOption.DSYNC));
  }
}
