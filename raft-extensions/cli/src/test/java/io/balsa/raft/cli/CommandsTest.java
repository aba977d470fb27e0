package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Rules for the options and the help of all commands. */
class CommandsTest {
  /** These commands print text that is not for programs. */
  private static final Set<String> TEXT =
      Set.of("balsa", "balsa help", "balsa generate-completion");

  private static List<CommandSpec> commands() {
    List<CommandSpec> found = new ArrayList<>();
    collect(Balsa.commandLine(System.out, System.err), found);
    assertThat(found).hasSizeGreaterThan(20);
    return found;
  }

  private static void collect(CommandLine command, List<CommandSpec> found) {
    boolean needsSubcommand = Set.of("log", "groups", "hosts").contains(command.getCommandName());
    CommandSpec spec = command.getCommandSpec();
    if (!needsSubcommand && !TEXT.contains(spec.qualifiedName())) {
      found.add(spec);
    }
    command.getSubcommands().values().forEach(subcommand -> collect(subcommand, found));
  }

  @Test
  void buildsOnlyTheNamedCommandWithTheSameHelp() {
    Map<String, CommandLine> all = Balsa.commandLine(System.out, System.err).getSubcommands();
    assertThat(subcommandsFor("status")).containsOnlyKeys("status");
    all.forEach((name, command) ->
        assertThat(subcommandsFor(name).get(name).getUsageMessage())
            .isEqualTo(command.getUsageMessage()));
    for (String word : List.of("help", "generate-completion", "--help", "stauts")) {
      assertThat(subcommandsFor(word)).as(word).containsOnlyKeys(all.keySet());
    }
  }

  private static Map<String, CommandLine> subcommandsFor(String word) {
    return Balsa.commandLine(System.out, System.err, word).getSubcommands();
  }

  @Test
  void eachCommandPrintsJson() {
    assertThat(commands()).allMatch(command -> command.findOption("--json") != null);
  }

  @Test
  void eachCommandAcceptsTheOptionsForTls() {
    assertThat(commands()).allMatch(command -> command.findOption("--authorities") != null);
  }

  @Test
  void helpDescribesEachOptionAndExitCode() {
    for (CommandSpec command : commands()) {
      assertThat(command.usageMessage().description()).as(command.qualifiedName()).isNotEmpty();
      assertThat(command.options())
          .as(command.qualifiedName())
          .allMatch(option -> option.description().length > 0);
      assertThat(command.commandLine().getUsageMessage())
          .as(command.qualifiedName())
          .contains("Exit codes:");
    }
  }
}
