package io.balsa.raft.comparison;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The options of a run, with their default values. */
record Options(Map<String, String> values) {
  static final String USAGE =
      """
      usage: run.sh [options]
        --libraries LIST    (default balsa,aeron-cluster,aeron-cluster+untuned,
                            jgroups-raft,microraft,ratis,sofajraft). NAME+untuned omits the tuning
                            of aeron-cluster, ratis or sofajraft. balsa+at-most-once has no session
        --baseline DIR      adds the library balsa+baseline, which runs on the jars in this absolute
                            path: a copy of balsa/target/lib of another build
        --outstanding LIST  numbers of outstanding requests (default 1,64,512, or none with
                            --threads, --virtual, --arrivals or --beside)
        --threads LIST      numbers of threads that each wait for the result of their write
        --virtual LIST      the same with virtual threads
        --think-micros LIST mean of the random pause of each such thread between writes (default 0)
        --arrivals LIST     writes per second at random times. Latency counts from the planned time
        --beside LIST       numbers of outstanding writes, beside which one caller is measured
        --payload BYTES     size of a command (default 256)
        --members N         size of the cluster (default 3)
        --rounds N          runs of each library (default 3)
        --seconds N         measured time for each line of the tables (default 3)
        --warmup N          time before the first measurement of a process (default 30)
        --sync-micros N     replaces each sync by a pause, as if each member had its own disk
        --link-micros N     adds this time to each round trip between members. Only for balsa and
                            jgroups-raft, which are then the default, and without --failovers
        --groups N          groups with members on each port (default 1). Only the libraries balsa,
                            ratis and sofajraft support more than one. Also measures idle groups
        --processes LIST    1 for all members (default), the number of members, or both. Separate
                            processes only write, and warm up twice as long. "CPU µs" covers all
                            members, and the other resources are those of the leader
        --failovers N       leaders to kill in each round (default 0)
        --publish           also updates the tables and the plot of
                            docs/reference/performance.md. Sets --processes to both
      """;

  /** The name of another build of Balsa. */
  static final String BASELINE = "balsa+baseline";

  private static final String WITH_MANY_GROUPS = "balsa,ratis,sofajraft";

  private static final List<String> WITH_SLOW_LINKS = List.of("balsa", "jgroups-raft");
  private static final List<String> SERVICE_LOADS =
      List.of("--threads", "--virtual", "--arrivals", "--beside");

  private static final Map<String, String> DEFAULTS =
      Map.ofEntries(
          Map.entry(
              "--libraries",
              "balsa,aeron-cluster,aeron-cluster+untuned,jgroups-raft,microraft,ratis,sofajraft"),
          Map.entry("--baseline", ""),
          Map.entry("--outstanding", "1,64,512"),
          Map.entry("--threads", ""),
          Map.entry("--virtual", ""),
          Map.entry("--think-micros", "0"),
          Map.entry("--arrivals", ""),
          Map.entry("--beside", ""),
          Map.entry("--payload", "256"),
          Map.entry("--members", "3"),
          Map.entry("--rounds", "3"),
          Map.entry("--seconds", "3"),
          Map.entry("--warmup", "30"),
          Map.entry("--sync-micros", "0"),
          Map.entry("--link-micros", "0"),
          Map.entry("--groups", "1"),
          Map.entry("--processes", "1"),
          Map.entry("--failovers", "0"));

  /** Returns the defaults, with the values of the arguments in their place. */
  static Map<String, String> override(Map<String, String> defaults, String[] args) {
    Map<String, String> values = new TreeMap<>(defaults);
    for (int i = 0; i < args.length; i += 2) {
      if (!defaults.containsKey(args[i]) || i + 1 == args.length) {
        throw new IllegalArgumentException("unknown option, or option without value: " + args[i]);
      }
      values.put(args[i], args[i + 1]);
    }
    return values;
  }

  static Options parse(String[] args) {
    Map<String, String> values = override(DEFAULTS, args);
    if (!values.get("--groups").equals("1") && !List.of(args).contains("--libraries")) {
      values.put("--libraries", WITH_MANY_GROUPS);
    }
    Options options = new Options(values);
    if (options.number("--link-micros") > 0) {
      if (!List.of(args).contains("--libraries")) {
        values.put("--libraries", String.join(",", WITH_SLOW_LINKS));
      }
      options.checkLinkCanBeDelayed();
    }
    for (String load : SERVICE_LOADS) {
      if (options.list(load).stream().anyMatch(number -> number < 1)) {
        throw new IllegalArgumentException(load + " must be at least 1: " + options.text(load));
      } else if (!options.list(load).isEmpty() && !List.of(args).contains("--outstanding")) {
        values.put("--outstanding", "");
      }
    }
    for (int processes : options.processes()) {
      if (processes != 1
          && (processes != options.number("--members") || options.number("--groups") > 1)) {
        throw new IllegalArgumentException(
            "--processes must be 1, or the number of members of a single group: " + processes);
      }
    }
    return options;
  }

  private void checkLinkCanBeDelayed() {
    if (!libraries().stream().map(Comparison::module).allMatch(WITH_SLOW_LINKS::contains)) {
      throw new IllegalArgumentException(
          "--link-micros supports only " + WITH_SLOW_LINKS + ": " + text("--libraries"));
    } else if (number("--failovers") > 0) {
      throw new IllegalArgumentException("--link-micros does not support --failovers");
    }
  }

  /** Returns these options with one process for all members, and with one for each. */
  Options withBothLayouts() {
    List<String> arguments = arguments();
    arguments.addAll(List.of("--processes", "1," + text("--members")));
    return parse(arguments.toArray(String[]::new));
  }

  List<Integer> processes() {
    return numbers(text("--processes"));
  }

  String text(String option) {
    return values.get(option);
  }

  /** Describes the run and the machine, for the first line of the report. */
  String describe() {
    return "%s members, %s rounds of %s s, Java %s, %s, %d cores%s%s"
        .formatted(
            text("--members"),
            text("--rounds"),
            text("--seconds"),
            System.getProperty("java.version"),
            System.getProperty("os.name"),
            Runtime.getRuntime().availableProcessors(),
            number("--sync-micros") > 0
                ? ", each fsync takes " + text("--sync-micros") + " µs"
                : "",
            number("--link-micros") > 0
                ? ", each round trip takes " + text("--link-micros") + " µs longer"
                : "");
  }

  int number(String option) {
    return Integer.parseInt(text(option));
  }

  List<String> libraries() {
    String baseline = text("--baseline").isEmpty() ? "" : BASELINE + ",";
    return Stream.of((baseline + text("--libraries")).split(",")).distinct().toList();
  }

  /** Returns the numbers of outstanding requests, the highest first. */
  List<Integer> outstanding() {
    return list("--outstanding").stream().sorted(Comparator.reverseOrder()).toList();
  }

  List<Integer> list(String option) {
    return text(option).isEmpty() ? List.of() : numbers(text(option));
  }

  static List<Integer> numbers(String list) {
    return Stream.of(list.split(",")).map(Integer::valueOf).toList();
  }

  /** Returns arguments from which {@link #parse} creates the same options. */
  List<String> arguments() {
    List<String> arguments = new ArrayList<>();
    values.forEach((option, value) -> arguments.addAll(List.of(option, value)));
    return arguments;
  }
}
