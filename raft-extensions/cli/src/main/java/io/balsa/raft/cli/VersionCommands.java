package io.balsa.raft.cli;

import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.cli.output.Output;
import io.balsa.raft.cli.view.VersionReport;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows and changes the active version of the state machine. */
@Command(
    name = "version",
    description =
        "Shows the active version of the state machine, and controls which version is active.")
final class VersionCommands implements Runnable {
  @Mixin private Connection connection;
  @Mixin private Output output;

  @Override
  public void run() {
    VersionReport report = new VersionReport(ClusterReader.read(connection).nodes().values());
    output.print(report.text(), report.json());
  }

  @Command(
      name = "hold",
      description =
          "Prevents the activation of later versions, so that you can downgrade the application.")
  int hold(@Mixin Connection cluster, @Mixin Output out) {
    cluster.request(admin -> admin.holdVersion());
    out.print("no later version becomes active automatically", Map.of("held", true));
    return ExitCode.OK;
  }

  @Command(
      name = "activate",
      description =
          "Activates a version, and allows the automatic activation of later versions again.")
  int activate(
      @Mixin Connection cluster,
      @Mixin Output out,
      @Parameters(paramLabel = "VERSION", description = "The version to activate.") int version) {
    cluster.request(admin -> admin.activateVersion(version));
    out.print("version " + version + " of the state machine is active", Map.of("version", version));
    return ExitCode.OK;
  }
}
