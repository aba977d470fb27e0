package io.balsa.raft.tests.project;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The documentation quotes compiled code, and names classes, tests and sections that exist. */
class DocumentationTest {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

  private static final Pattern WORD = Pattern.compile("\\w+");
  private static final Pattern CODE_BLOCK = Pattern.compile("(?s)```.*?```");
  private static final Pattern CLASS = Pattern.compile("`([A-Z]\\w*[a-z]\\w*)(?:[.#](\\w+))?`");
  private static final Pattern SCENARIO = Pattern.compile("`([a-z]+[a-z0-9]*(?:_\\w+)+)`");
  private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)#]*)(?:#([^)]*))?\\)");
  private static final Pattern SCENARIO_LINK = Pattern.compile("/balsa/consensus/#([^)\\s]+)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

  /** Two comments with the path of a page enclose the code that the page quotes. */
  private static final Pattern QUOTATION =
      Pattern.compile("(?s)// (\\S+\\.md) begins\n(.*?)// \\1 ends\n");

  /** All text files of the project. */
  private static Map<Path, String> files;

  private static Set<String> words;

  @BeforeAll
  static void readFiles() throws IOException {
    files = new HashMap<>();
    readFiles(ROOT);
    words = files("\\.(java|proto)").flatMap(f -> words(f.getValue())).collect(toSet());
  }

  private static void readFiles(Path directory) throws IOException {
    try (DirectoryStream<Path> children = Files.newDirectoryStream(directory)) {
      for (Path child : children) {
        String name = child.getFileName().toString();
        if (name.matches(".*\\.(java|md|proto|txt)")) {
          files.put(child, read(child));
        } else if (Files.isDirectory(child) && !name.matches("target|node_modules|\\..*")) {
          readFiles(child);
        }
      }
    }
  }

  /** Returns the path in the project, with slashes on all systems. */
  private static String name(Path file) {
    return ROOT.relativize(file).toString().replace('\\', '/');
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Stream<Map.Entry<Path, String>> files(String ending) {
    Pattern pattern = Pattern.compile(ending + "$");
    return files.entrySet().stream().filter(f -> pattern.matcher(name(f.getKey())).find());
  }

  @Test
  void pagesQuoteTheirSources() {
    List<MatchResult> quotations =
        files("\\.java").flatMap(f -> QUOTATION.matcher(f.getValue()).results()).toList();
    assertThat(quotations).isNotEmpty();
    for (MatchResult quotation : quotations) {
      assertThat(unindented(read(ROOT.resolve(quotation.group(1)))))
          .as(quotation.group(1))
          .contains("```java\n" + unindented(quotation.group(2).strip()) + "```\n");
    }
  }

  private static String unindented(String text) {
    return text.replaceAll("(?m)^ +", "") + "\n";
  }

  /** The comparison with the previous release sees annotations, but no Javadoc tags. */
  @Test
  void hiddenMembersAreUnstable() {
    Pattern unmarked = Pattern.compile("@hidden\\s+\\*/(?!\\s+@Unstable)");
    assertThat(
            files("\\.java")
                .filter(f -> unmarked.matcher(f.getValue()).find())
                .map(Map.Entry::getKey))
        .isEmpty();
  }

  /** The upgrade steps also name what has been removed. */
  @Test
  void classesAndTheirMembersExist() {
    assertThat(
            wrong(
                CLASS,
                (page, name) ->
                    page.endsWith("earlier-builds.md") || hasMember(name.group(1), name.group(2))))
        .isEmpty();
  }

  private static boolean hasMember(String type, String member) {
    return words.contains(type)
        && (member == null
            || files("/" + type + "\\.java")
                .allMatch(f -> words(f.getValue()).anyMatch(member::equals)));
  }

  private static Stream<String> words(String text) {
    return WORD.matcher(text).results().map(MatchResult::group);
  }

  @Test
  void testsAndTranscriptsExist() {
    assertThat(
            wrong(
                SCENARIO,
                (page, name) ->
                    words.contains(name.group(1))
                        || files("/" + name.group(1) + "\\.txt").findAny().isPresent()))
        .isEmpty();
  }

  @Test
  void linksLeadToSections() {
    assertThat(
            wrong(
                LINK,
                (page, link) -> {
                  Path target =
                      link.group(1).isEmpty()
                          ? page
                          : page.resolveSibling(link.group(1)).normalize();
                  return Files.exists(target)
                      && (link.group(2) == null || anchors(target).contains(link.group(2)));
                }))
        .isEmpty();
  }

  @Test
  void messagesCiteSectionsThatExist() {
    Pattern citation = Pattern.compile("\"([\\w -]+)\\\\?\" in (docs/\\S+\\.md)");
    List<MatchResult> citations =
        files("/main/.*\\.java")
            .map(f -> f.getValue().replaceAll("\"\\s+\\+ \"", "")) // joins wrapped literals
            .flatMap(source -> citation.matcher(source).results())
            .toList();
    assertThat(citations).isNotEmpty();
    for (MatchResult cited : citations) {
      assertThat(read(ROOT.resolve(cited.group(2)))).contains("# " + cited.group(1) + "\n");
    }
  }

  @Test
  void indexListsAllPages() {
    assertThat(files.get(ROOT.resolve("docs/index.md")))
        .contains(
            files("^docs/(?!decisions)\\w+/.*\\.md")
                .map(page -> name(page.getKey()).substring("docs/".length()))
                .toList());
  }

  @Test
  void linksLeadToScenarios() {
    assertThat(
            wrong(
                SCENARIO_LINK,
                (page, link) ->
                    Stream.of(link.group(1).split("[+/]"))
                        .allMatch(DocumentationTest::isNamedByPage)))
        .isEmpty();
  }

  /**
   * A link to the page with the algorithms consists of a protocol and a scenario, or of the numbers
   * of a run without a scenario. It can contain two runs.
   */
  private static boolean isNamedByPage(String id) {
    return id.matches("[0-9.]+")
        || files("/raft/examples/lecture/.*\\.java")
            .anyMatch(f -> f.getValue().contains('"' + id + '"'));
  }

  private static List<String> anchors(Path page) {
    return HEADING
        .matcher(CODE_BLOCK.matcher(files.get(page)).replaceAll(""))
        .results()
        .map(m -> m.group(1).toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^\\w -]", "").replace(' ', '-'))
        .toList();
  }

  /** The matches of a pattern, in the text of all pages, that do not pass a check. */
  private static List<String> wrong(Pattern pattern, BiPredicate<Path, MatchResult> isRight) {
    List<String> wrong = new ArrayList<>();
    for (Map.Entry<Path, String> page : files("\\.md").toList()) {
      String text = CODE_BLOCK.matcher(page.getValue()).replaceAll("");
      for (MatchResult found : pattern.matcher(text).results().toList()) {
        if (!isRight.test(page.getKey(), found)) {
          wrong.add(name(page.getKey()) + ": " + found.group());
        }
      }
    }
    return wrong;
  }

  /** A function in place of Maven prints what the tests would see. Needs Git and Bash. */
  @Tag("slow")
  @Test
  void releaseCheckRunsTheOldCodeWithAllNewRecordings(@TempDir Path project) throws Exception {
    String guide = read(ROOT.resolve("docs/guides/upgrading.md"));
    String releases =
        """
        mvn() { cat code A/1.5.0.recording B/1.5.0.recording && echo "$*"; }
        commit() { git add . && git -c user.name=a -c user.email=a@b commit -qm release; }
        export HOME=$PWD TMPDIR=$PWD
        git init -q && echo old >code && commit && git tag v1.4.0
        mkdir A B && echo new >code && echo a >A/1.5.0.recording && echo b >B/1.5.0.recording && commit
        """;
    String check = guide.split("```sh", 2)[1].split("```", 2)[0];

    Process shell =
        new ProcessBuilder("bash", "-c", releases + check).directory(project.toFile()).start();

    assertThat(shell.inputReader().lines())
        .containsExactly("old", "a", "b", "test -Dbalsa.next=1.5.0.recording");
    assertThat(shell.waitFor()).isZero();
  }
}
