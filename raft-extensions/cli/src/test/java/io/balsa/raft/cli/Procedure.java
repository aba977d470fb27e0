package io.balsa.raft.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Reads the commands of a procedure from the documentation. */
final class Procedure {
  private static final Path PAGES = Path.of("../../docs/operate");
  private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

  private Procedure() {}

  /** Returns the shell blocks between a heading and the next one. */
  static List<String> blocks(String page, String heading) throws IOException {
    String text = Files.readString(PAGES.resolve(page));
    String section = text.split("# " + heading + "\n", 2)[1].split("\n##", 2)[0];
    return BLOCK.matcher(section).results().map(block -> block.group(1).strip()).toList();
  }
}
