package io.balsa.raft.examples.kv;

import io.balsa.raft.examples.common.ClusterClient;
import io.balsa.raft.examples.common.ExitCode;
import io.balsa.raft.examples.common.Outcome;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command-line client of the key-value store. */
@Command(
    name = "kv",
    synopsisSubcommandLabel = "(put | get | cas | append | delete)",
    description = "Uses a running key-value store.",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:success",
      "1:failed; nothing was executed",
      "2:invalid arguments",
      "5:outcome unknown: a retry may execute the request twice",
      "6:nothing was changed: the key does not exist, or has another version"
    })
public final class KeyValueClient {
  @Mixin private ClusterClient cluster;

  private final PrintStream out;
  private final PrintStream err;

  private KeyValueClient(PrintStream out, PrintStream err) {
    this.out = out;
    this.err = err;
  }

  public static void main(String[] args) {
    System.exit(run(System.out, System.err, args));
  }

  /** Runs the client and returns the exit code. */
  public static int run(PrintStream out, PrintStream err, String... args) {
    return ClusterClient.execute(new KeyValueClient(out, err), out, err, args);
  }

  @Command(description = "Sets the value of a key and prints its new version.")
  int put(
      @Parameters(paramLabel = "KEY") String key, @Parameters(paramLabel = "VALUE") String value)
      throws IOException {
    return put(key, value, KeyValueCommand.ANY);
  }

  @Command(description = "Sets the value of a key if the key has this version (compare-and-set).")
  int cas(
      @Parameters(paramLabel = "KEY") String key,
      @Parameters(
              paramLabel = "VERSION",
              description = "Expected version, 0 if the key must not exist.")
          long version,
      @Parameters(paramLabel = "VALUE") String value)
      throws IOException {
    return put(key, value, checked(version));
  }

  @Command(
      description =
          "Adds text to the end of a value. Fails until all nodes have version 2 of the store.")
  int append(
      @Parameters(paramLabel = "KEY") String key, @Parameters(paramLabel = "TEXT") String text)
      throws IOException {
    return print(
        propose(new KeyValueCommand.Append(checked(key), encoded(text), KeyValueCommand.ANY)));
  }

  private int put(String key, String value, long expected) throws IOException {
    return print(propose(new KeyValueCommand.Put(checked(key), encoded(value), expected)));
  }

  private static byte[] encoded(String value) {
    if (!KeyValueCommand.isValidText(value)) {
      throw new IllegalArgumentException(
          "the value is not valid UTF-8: use a UTF-8 locale, for example LC_ALL=C.UTF-8");
    }
    byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
    if (bytes.length > KeyValueCommand.MAX_VALUE) {
      throw new IllegalArgumentException(
          "the value has " + bytes.length + " bytes, more than " + KeyValueCommand.MAX_VALUE);
    }
    return bytes;
  }

  @Command(description = "Prints the value of a key (linearizable read).")
  int get(
      @Parameters(paramLabel = "KEY") String key,
      @Option(names = "--with-version", description = "Print the version before the value.")
          boolean withVersion)
      throws IOException {
    byte[] query = checked(key).getBytes(StandardCharsets.UTF_8);
    return ClusterClient.report(
        cluster.read(query, KeyValueStore::found), "kv", err, found -> print(found, withVersion));
  }

  private int print(Optional<KeyValueStore.Versioned> found, boolean withVersion) {
    if (found.isEmpty()) {
      err.println("kv: the key does not exist");
      return ExitCode.CONFLICT;
    }
    if (withVersion) {
      out.print(found.get().version() + " ");
    }
    byte[] value = found.get().value();
    out.write(value, 0, value.length);
    out.println();
    return ExitCode.OK;
  }

  @Command(description = "Deletes a key and prints its last version.")
  int delete(
      @Parameters(paramLabel = "KEY") String key,
      @Option(
              names = "--version",
              paramLabel = "VERSION",
              description = "Delete the key only if it has this version.")
          Long version)
      throws IOException {
    long expected = version == null ? KeyValueCommand.ANY : checked(version);
    return print(propose(new KeyValueCommand.Delete(checked(key), expected)));
  }

  private Outcome<KeyValueResult> propose(KeyValueCommand change) throws IOException {
    return cluster.propose(change.since(), change.encode(), KeyValueStore.CODEC::decodeResult);
  }

  private static String checked(String key) {
    String problem = KeyValueCommand.problem(key);
    if (problem != null) {
      throw new IllegalArgumentException(problem);
    }
    return key;
  }

  private static long checked(long version) {
    if (version < 0) {
      throw new IllegalArgumentException("a version must not be negative: " + version);
    }
    return version;
  }

  private int print(Outcome<KeyValueResult> outcome) {
    return ClusterClient.report(outcome, "kv", err, this::print);
  }

  private int print(KeyValueResult result) {
    if (result.result() == KeyValueResult.Result.TOO_LARGE) {
      err.println("kv: the value would have more than " + KeyValueCommand.MAX_VALUE + " bytes");
      return ExitCode.CONFLICT;
    } else if (result.version() == KeyValueCommand.ABSENT) {
      err.println("kv: the key does not exist");
      return ExitCode.CONFLICT;
    } else if (result.result() == KeyValueResult.Result.CONFLICT) {
      err.println("kv: the key has version " + result.version());
      return ExitCode.CONFLICT;
    }
    out.println(result.version());
    return ExitCode.OK;
  }
}
