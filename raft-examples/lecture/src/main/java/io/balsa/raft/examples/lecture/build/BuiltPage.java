package io.balsa.raft.examples.lecture.build;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes the page, its styles and its scripts to a single file. */
public final class BuiltPage {
  /** The built page, relative to the module. */
  public static final Path FILE = Path.of("target/index.html");

  /** The folders of the parts. The command-line tool has the view of a cluster, and shares it. */
  private static final List<Path> PARTS =
      List.of(
          Path.of("src/main/page"),
          Path.of("../../raft-extensions/cli/src/main/resources/io/balsa/raft/cli/page"),
          Path.of("target/js"));

  private static final Pattern PART =
      Pattern.compile("<link rel=\"stylesheet\" href=\"(.*?)\">|<script src=\"(.*?)\"></script>");

  private BuiltPage() {}

  /** Builds the page. The module must be the working directory, with the compiled core. */
  public static void main(String[] args) throws IOException {
    Files.writeString(
        FILE,
        PART.matcher(read("index.html"))
            .replaceAll(m ->
                Matcher.quoteReplacement(
                    m.group(1) == null
                        ? "<script>\n" + read(m.group(2)) + "</script>"
                        : "<style>\n" + read(m.group(1)) + "</style>")));
  }

  private static String read(String part) {
    try {
      for (Path folder : PARTS) {
        if (Files.exists(folder.resolve(part))) {
          return Files.readString(folder.resolve(part));
        }
      }
      throw new NoSuchFileException(part);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
