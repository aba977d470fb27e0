package io.balsa.raft.examples.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/**
 * Checks the files for Kubernetes without a cluster. A shell function stands in for kubectl: it
 * records the calls, and answers them from {@link #cluster}. Needs Bash and OpenSSL.
 */
@DisabledOnOs(OS.WINDOWS)
class KubernetesTest {
  private static final Path PAGE = Path.of("../../docs/operate/kubernetes.md");
  private static final String REMOVE_PERMISSION =
      "delete configmap jobs-bootstrap --ignore-not-found";
  private static final String TOOL = "exec deploy/jobs-tool -- balsa ";
  private static final String WORKING = "jobs-0 leader 2 OK 90 90\njobs-2 follower 2 OK 90 90";

  /** The calls that can stop a pod or change its data. */
  private static final Pattern HARMFUL =
      Pattern.compile("^(delete p|scale|patch statefulset|set env|exec (-i )?jobs-repair)");

  private record Run(int exitCode, String output, List<String> calls) {
    List<String> harmful() {
      return calls.stream().filter(HARMFUL.asPredicate()).toList();
    }

    void assertRefused(String reason) {
      assertThat(output).contains(reason);
      assertThat(exitCode).isNotZero();
      assertThat(harmful()).isEmpty();
    }
  }

  @TempDir private Path folder;

  /** The variables of the stand-in. At first, no node responds. */
  private final Map<String, String> cluster = new HashMap<>();

  @BeforeEach
  void copyFolder() throws IOException {
    for (Path file : find(Path.of("kubernetes"), "")) {
      Files.copy(file, folder.resolve(file.getFileName()), COPY_ATTRIBUTES);
    }
    Files.writeString(folder.resolve("my backup"), "state");
    Stream.of("FAIL", "STATUS", "READY", "UPDATED", "SECRET").forEach(v -> cluster.put(v, ""));
    cluster.put("MEMBERS", "NODE ROLE\njobs-0 voter\njobs-1 voter\njobs-2 voter");
    cluster.put("REPLICAS", "3");
    cluster.put("VOLUME", "data");
  }

  @Test
  void allPodsAreRestricted() throws IOException {
    List<Map<?, ?>> pods = new ArrayList<>();
    for (Path file : find(folder, ".yaml")) {
      new Yaml().loadAll(Files.readString(file)).forEach(object -> collectPods(object, pods));
    }

    assertThat(pods).hasSize(4);
    for (Map<?, ?> pod : pods) {
      assertThat(String.valueOf(pod.get("securityContext")))
          .contains("runAsNonRoot=true", "seccompProfile={type=RuntimeDefault}");
      for (String kind : List.of("initContainers", "containers")) {
        if (pod.get(kind) instanceof List<?> containers) {
          for (Object container : containers) {
            assertThat(String.valueOf(((Map<?, ?>) container).get("securityContext")))
                .contains("allowPrivilegeEscalation=false", "capabilities={drop=[ALL]}");
          }
        }
      }
    }
  }

  private static void collectPods(Object yaml, List<Map<?, ?>> pods) {
    if (yaml instanceof Map<?, ?> map) {
      if (map.containsKey("containers")) {
        pods.add(map);
      }
      map.values().forEach(value -> collectPods(value, pods));
    }
  }

  @Test
  void blocksWithAPlaceholderDoNothingWhenPastedUnchanged() throws Exception {
    List<String> blocks =
        Pattern.compile("(?s)```bash\n(.*?)```")
            .matcher(Files.readString(PAGE))
            .results()
            .map(block -> block.group(1))
            .filter(Pattern.compile("\\.sh \\S").asPredicate())
            .toList();

    assertThat(blocks).hasSize(6);
    for (String block : blocks) {
      Run run = run(block);
      run.assertRefused("usage:");
      assertThat(run.calls()).as(block).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"./recover.sh jobs-1", "./restore.sh 'my backup'"})
  void repetitionKeepsEarlierCopies(String script) throws Exception {
    succeed(script);
    List<Path> copies = find(folder, ".tgz");

    cluster.put("VOLUME", "other data");
    succeed(script);
    cluster.put("VOLUME", ""); // the copy breaks off
    Run broken = run(script);

    assertThat(broken.exitCode()).isNotZero();
    assertThat(broken.calls()).last().asString().endsWith("-czf - .");
    assertThat(copies).isNotEmpty();
    assertThat(find(folder, ".tgz")).hasSize(2 * copies.size());
    for (Path copy : copies) {
      try (InputStream in = new GZIPInputStream(Files.newInputStream(copy))) {
        assertThat(new String(in.readAllBytes(), UTF_8)).isEqualTo("data\n");
      }
    }
  }

  @Test
  void restoreCopiesAllVolumesOfNodesBeforeItDeletesOne() throws Exception {
    String copy = "exec jobs-repair -- tar -C /data --exclude=lost+found -czf - .";

    assertThat(succeed("./restore.sh 'my backup'").calls())
        .filteredOn(call -> call.equals(copy) || call.startsWith("delete pvc"))
        .containsExactly(
            copy,
            copy,
            copy,
            "delete pvc/data-jobs-0",
            "delete pvc/data-jobs-1",
            "delete pvc/data-jobs-2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "./replace-volume.sh jobs-1",
        "./recover.sh jobs-1",
        "./restore.sh 'my backup'",
        "./rejoin.sh"
      })
  void repairRemovesThePermissionFirst(String script) throws Exception {
    prepareFor(script);

    assertThat(succeed(script).calls())
        .filteredOn(call -> !call.startsWith("get"))
        .startsWith(REMOVE_PERMISSION);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "./bootstrap.sh",
        "./rollout.sh",
        "./skip.sh -Dbalsa.skip=default:34",
        "./replace-volume.sh jobs-1",
        "./recover.sh jobs-1",
        "./restore.sh 'my backup'",
        "./rejoin.sh"
      })
  void scriptStopsAtTheFirstError(String script) throws Exception {
    prepareFor(script);

    for (String call : succeed(script).calls().stream().distinct().toList()) {
      cluster.put("FAIL", call);
      Run run = run(script);

      assertThat(run.exitCode()).as(call).isNotZero();
      assertThat(run.calls().subList(run.calls().indexOf(call) + 1, run.calls().size()))
          .as(call)
          .isSubsetOf(REMOVE_PERMISSION);
    }
  }

  private void prepareFor(String script) {
    if (script.contains("replace-volume")) {
      cluster.put("STATUS", WORKING);
    } else if (script.contains("rejoin")) {
      cluster.put("REPLICAS", "1");
      cluster.put("MEMBERS", "NODE ROLE\njobs-1 voter");
    }
  }

  @Test
  void workingClusterIsLeftAlone() throws Exception {
    cluster.put("STATUS", WORKING);
    cluster.put("READY", "2");

    run("./recover.sh jobs-2").assertRefused("has a leader");
    run("./restore.sh 'my backup'").assertRefused("has a leader");
    run("./skip.sh -Dbalsa.skip=default:17").assertRefused("a node is OK");
    assertThat(succeed("./rejoin.sh").harmful()).isEmpty();
    assertThat(succeed("./bootstrap.sh").calls()).noneMatch(c -> c.matches("create.*|delete p.*"));
  }

  /** The others may fail before a node learns that the command is committed. */
  @Test
  void nodeThatIsOkPreventsASkipOnlyIfItHasAppliedTheCommand() throws Exception {
    for (String applied : List.of("34", "100")) {
      cluster.put("STATUS", "jobs-1 pre-candidate 2 OK 100 " + applied);
      for (String list : List.of("default:34", "default:34.2", "default:5,default:34")) {
        run("./skip.sh -Dbalsa.skip=" + list).assertRefused("a node is OK");
      }
    }
    for (String applied : List.of("9", "33")) {
      cluster.put("STATUS", "jobs-1 pre-candidate 2 OK %1$s %1$s".formatted(applied));
      for (String list : List.of("default:34", "default:5,default:34")) {
        assertThat(succeed("./skip.sh -Dbalsa.skip=" + list).harmful()).isNotEmpty();
      }
    }
  }

  @Test
  void toolThatReachesNoNodeProvesNothing() throws Exception {
    cluster.put("READY", "3");

    run("./recover.sh jobs-2").assertRefused("a pod is ready");
    run("./restore.sh 'my backup'").assertRefused("a pod is ready");
    run("./skip.sh -Dbalsa.skip=default:34").assertRefused("a pod is ready");
    cluster.put("READY", "");
    run("./skip.sh -Dbalsa.skip=default:3").assertRefused("no pod has logged");
  }

  @Test
  void restoreDoesNotMindALeaderThatIsShuttingDown() throws Exception {
    cluster.put("STATUS", WORKING);
    cluster.put("REPLICAS", "0");

    succeed("./restore.sh 'my backup'");
  }

  @Test
  void volumeIsReplacedOnlyIfTheOtherNodesWork() throws Exception {
    cluster.put("STATUS", WORKING);
    run("./replace-volume.sh jobs-0").assertRefused("no other node leads");
    run("./replace-volume.sh jobs-2").assertRefused("jobs-1 is not OK");

    cluster.put("MEMBERS", "NODE ROLE\njobs-0 voter\njobs-1 voter\njobs-2 rejoining");
    run("./replace-volume.sh jobs-1").assertRefused("jobs-2 is not a voter");
  }

  @Test
  void rejoinKeepsTheVolumeOfTheOnlyVoter() throws Exception {
    cluster.put("REPLICAS", "1");
    run("./rejoin.sh").assertRefused("jobs-1 is not the only voter");

    prepareFor("./rejoin.sh");
    assertThat(succeed("./rejoin.sh").calls())
        .filteredOn(call -> call.startsWith("delete pvc"))
        .containsExactly("delete pvc/data-jobs-0", "delete pvc/data-jobs-2");
    assertThat(find(folder, ".tgz")).hasSize(2);
  }

  @Test
  void failedBootstrapLeavesNoPermission() throws Exception {
    cluster.put("FAIL", TOOL + "status --wait=600");

    assertThat(run("./bootstrap.sh").calls())
        .anyMatch(call -> call.matches("create configmap jobs-bootstrap .*=until=[-0-9]{10}"))
        .endsWith(REMOVE_PERMISSION);
  }

  @Test
  void rolloutAsksBeforeEachOutdatedNode() throws Exception {
    cluster.put("REPLICAS", "4"); // jobs-3 is a client
    cluster.put("UPDATED", "jobs-2");

    assertThat(folder.resolve("nodes.yaml")).content().contains("{type: OnDelete}");
    assertThat(succeed("./rollout.sh").calls())
        .filteredOn(call -> call.matches(".*(can-stop|delete|Ready).*"))
        .containsExactly(
            "delete pod/jobs-3",
            "wait --for=condition=Ready pod/jobs-3 --timeout=15m",
            "wait --for=condition=Ready pod/jobs-2 --timeout=15m",
            TOOL + "can-stop jobs-1 --wait=120",
            "delete pod/jobs-1",
            "wait --for=condition=Ready pod/jobs-1 --timeout=15m",
            TOOL + "can-stop jobs-0 --wait=120",
            "delete pod/jobs-0",
            "wait --for=condition=Ready pod/jobs-0 --timeout=15m");
  }

  @Test
  void renewalKeepsTheAuthority() throws Exception {
    Path keys = Files.createDirectory(folder.resolve("my keys"));
    succeed("./certificates.sh 'my keys'");
    String authority = Files.readString(keys.resolve("authorities.pem"));
    String certificate = Files.readString(keys.resolve("jobs-4.pem"));
    cluster.put("SECRET", "secret/jobs-tls");

    succeed("./certificates.sh 'my keys'");

    assertThat(keys.resolve("authorities.pem")).hasContent(authority);
    assertThat(keys.resolve("jobs-4.pem")).content().isNotEqualTo(certificate);
    run("./certificates.sh .").assertRefused("has no CA");
  }

  private Run succeed(String command) throws Exception {
    Run run = run(command);
    assertThat(run.exitCode()).as(run.output()).isZero();
    return run;
  }

  private Run run(String command) throws Exception {
    Path calls = Files.writeString(folder.resolve("calls"), "");
    ProcessBuilder shell =
        new ProcessBuilder("bash", "-c", command)
            .directory(folder.toFile())
            .redirectErrorStream(true);
    Map<String, String> environment = shell.environment();
    environment.putAll(cluster);
    environment.put("CALLS", calls.toString());
    environment.put(
        "BASH_ENV", Path.of("src/test/resources/kubectl.sh").toAbsolutePath().toString());
    environment.put("KUBECONFIG", "/dev/null"); // in case a script bypasses the stand-in
    Process process = shell.start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Run(process.waitFor(), output, Files.readAllLines(calls));
  }

  private static List<Path> find(Path directory, String ending) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(f -> Files.isRegularFile(f) && f.toString().endsWith(ending)).toList();
    }
  }
}
