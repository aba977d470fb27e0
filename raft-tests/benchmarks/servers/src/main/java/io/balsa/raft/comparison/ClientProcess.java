package io.balsa.raft.comparison;

import io.balsa.raft.comparison.ServerRun.Step;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.LocalTime;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A process with the clients of one system, whose children are the members. It reads steps from its
 * input, confirms each one on its output, and ends with its input.
 */
final class ClientProcess {
  private static final String DONE = "done";
  private static final int SPARE_SECONDS = 180;

  private final String system;
  private final Path log;
  private final Process process;

  ClientProcess(String system, Path data, Path results, int firstPort) throws IOException {
    this.system = system;
    log = results.resolveSibling(system + ".log");
    ProcessBuilder builder =
        new ProcessBuilder(
            ServerCluster.java(ClientProcess.class, system, data.toString(), results.toString()));
    builder.environment().put(ServerCluster.FIRST_PORT, "" + firstPort);
    process = builder.redirectError(Redirect.appendTo(log.toFile())).start();
  }

  /** Returns whether the step has succeeded. After a failure, all further steps fail. */
  boolean perform(Step step, int seconds) {
    System.out.printf("%tT %s: %s%n", LocalTime.now(), system, step);
    new PrintStream(process.getOutputStream(), true).println(step + " " + seconds);
    long expectedSeconds = step == Step.RATES ? 15L * seconds : seconds;
    boolean isDone =
        process.isAlive()
            && CompletableFuture.supplyAsync(
                    () -> process.inputReader().lines().anyMatch(DONE::equals))
                .completeOnTimeout(false, expectedSeconds + SPARE_SECONDS, TimeUnit.SECONDS)
                .join();
    if (!isDone) {
      System.out.println(system + " failed or timed out, see " + log);
      stop();
    }
    return isDone;
  }

  void stop() {
    for (ProcessHandle member : process.children().toList()) {
      member.destroyForcibly();
      member.onExit().join();
    }
    process.destroyForcibly().onExit().join();
  }

  public static void main(String[] args) {
    try {
      ServerRun run = new ServerRun(args[0], cluster(args[0], Path.of(args[1])), Path.of(args[2]));
      Scanner steps = new Scanner(System.in);
      while (steps.hasNext()) {
        run.perform(Step.valueOf(steps.next()), steps.nextInt());
        System.out.println(DONE);
      }
      System.exit(0);
    } catch (Throwable e) {
      e.printStackTrace();
      System.exit(1); // the threads of the clients would keep this process alive
    }
  }

  private static ServerCluster cluster(String system, Path data) {
    return switch (system) {
      case "balsa" -> new BalsaCluster(data);
      case "balsa-embedded" -> new BalsaCluster.Embedded(data);
      case "zookeeper" -> new ZooKeeperCluster(data);
      case "etcd" -> new EtcdCluster(data);
      default -> throw new IllegalArgumentException("unknown system: " + system);
    };
  }
}
