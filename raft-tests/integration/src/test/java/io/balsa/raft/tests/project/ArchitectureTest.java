package io.balsa.raft.tests.project;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.GeneralCodingRules;
import io.balsa.raft.internal.NodeLoop;
import io.balsa.raft.internal.support.IsolatedFuture;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Rules for the code that the compiler does not check. {@code docs/internals/architecture.md} draws
 * the permitted dependencies.
 */
class ArchitectureTest {
  private static final String BASE = "io.balsa.raft";
  private static final String NETTY = ".transport.netty";

  /** The packages of each module. A package refers only to those before it. */
  private static final Map<String, List<String>> LAYERS =
      Map.of(
          "core",
          List.of(
              ".model",
              ".status",
              ".spi",
              "",
              ".core.log",
              ".core",
              ".internal.value",
              ".internal.support",
              ".internal.environment",
              ".internal.protocol",
              ".internal.store",
              ".internal.session",
              ".internal.clientsession",
              ".internal.link",
              ".internal.monitor",
              ".internal.settings",
              ".internal.event",
              ".internal.request",
              ".internal.apply",
              ".internal.log",
              ".internal.snapshot",
              ".internal.replicas",
              ".internal",
              ".internal.host"),
          "storage",
          List.of(
              ".storage.file",
              ".storage.snapshot",
              ".storage.wal",
              ".storage.internal",
              ".storage"),
          "transport-netty",
          List.of(
              NETTY,
              NETTY + ".concurrent",
              NETTY + ".codec",
              NETTY + ".tls",
              NETTY + ".internal",
              ".client"));

  private static final DescribedPredicate<JavaClass> ALGORITHM = resideInAPackage(BASE + ".core..");

  /** They may refer to everything in their module, and no other package refers to them. */
  private static final DescribedPredicate<JavaClass> ENTRY_POINT =
      DescribedPredicate.describe(
          "entry point",
          c ->
              c.getName()
                  .matches(
                      ".*\\.(RaftNode|RaftHost|GroupLifecycle|LeaderTask|(Netty|Network|Reactor|Tcp)Transport|RaftClient)(\\$.*)?"));

  private static final JavaClasses LIBRARY =
      compiled("classes", "raft-core", "raft-storage", "raft-transport-netty");

  private static DescribedPredicate<JavaClass> inPackages(List<String> names) {
    return resideInAnyPackage(names.stream().map(BASE::concat).toArray(String[]::new));
  }

  private static JavaClasses compiled(String directory, String... modules) {
    return new ClassFileImporter()
        .importPaths(
            Stream.of(modules)
                .map(module -> Path.of("../..", module, "target", directory))
                .toList());
  }

  @Test
  void packagesReferToEachOtherInOneDirection() {
    LAYERS
        .values()
        .forEach(layers -> {
          for (int i = 0; i < layers.size(); i++) {
            noClasses()
                .that(inPackages(layers.subList(i, i + 1)).and(DescribedPredicate.not(ENTRY_POINT)))
                .should()
                .dependOnClassesThat(
                    inPackages(layers.subList(i + 1, layers.size()))
                        .or(ENTRY_POINT.and(resideOutsideOfPackage(BASE + layers.get(i)))))
                .check(LIBRARY);
          }
        });
    Set<String> packages = new TreeSet<>();
    LIBRARY.forEach(c -> packages.add(c.getPackageName().substring(BASE.length())));
    assertThat(packages)
        .as("packages in this test")
        .containsExactlyInAnyOrderElementsOf(
            LAYERS.values().stream().flatMap(List::stream).toList());
  }

  @Tag("slow")
  @Test
  void packagesOfAllModulesHaveNoCycle() {
    slices()
        .matching("io.balsa.(**)")
        .should()
        .beFreeOfCycles()
        .ignoreDependency(ENTRY_POINT, DescribedPredicate.alwaysTrue())
        .check(
            compiled(
                "classes",
                "raft-core",
                "raft-storage",
                "raft-transport-netty",
                "raft-examples",
                "raft-extensions/cli",
                "raft-extensions/jackson",
                "raft-extensions/testkit"));
  }

  @Test
  void algorithmKnowsOnlyTheModel() {
    classes()
        .that(ALGORITHM)
        .should()
        .onlyDependOnClassesThat(
            ALGORITHM.or(inPackages(List.of(".model"))).or(resideOutsideOfPackage("io.balsa..")))
        .check(LIBRARY);
  }

  @Test
  void algorithmIsPure() {
    noClasses()
        .that(ALGORITHM)
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(
                    "java.io..",
                    "java.net..",
                    "java.nio.file..",
                    "java.nio.channels..",
                    "java.time..",
                    "java.util.concurrent..",
                    "java.util.zip..",
                    "jdk.jfr..",
                    "org.slf4j..")
                .or(
                    DescribedPredicate.describe(
                        "random numbers and threads",
                        c -> c.getName().matches("java\\.util\\.\\w*Random|java\\.lang\\.Thread"))))
        .orShould()
        .callMethod(System.class, "nanoTime")
        .orShould()
        .callMethod(System.class, "currentTimeMillis")
        .check(LIBRARY);
    fields()
        .that()
        .areDeclaredInClassesThat(ALGORITHM)
        .and()
        .areStatic()
        .should()
        .beFinal()
        .check(LIBRARY);
  }

  @Test
  void se01_librariesCreateNoObjectsOfNamedClasses() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .haveNameMatching(
            "java\\.io\\.(Object(In|Out)put.*|Externalizable)|java\\.lang\\.invoke\\.SerializedLambda"
                + "|java\\.beans\\..*|java\\.rmi\\..*|com\\.google\\.protobuf\\.GeneratedMessage.*")
        .orShould()
        .callMethod(Class.class, "forName", String.class)
        .check(LIBRARY);
    noClasses()
        .that(resideInAPackage(BASE + NETTY + "..").or(resideInAPackage(BASE + ".client")))
        .and()
        .haveNameNotMatching(
            ".*\\.RecordCodec.*") // creates records of types that the program passes
        .should()
        .dependOnClassesThat()
        .resideInAPackage("java.lang.reflect..")
        .check(LIBRARY);
  }

  /**
   * The caller of a plain future's {@code join} runs other tasks, inside the locks that it holds.
   */
  @Test
  void librariesCreateIsolatedFutures() {
    noClasses()
        .that()
        .doNotBelongToAnyOf(IsolatedFuture.class)
        .should()
        .callConstructor(CompletableFuture.class)
        .orShould()
        .callMethod(CompletableFuture.class, "completedFuture", Object.class)
        .orShould()
        .callMethod(CompletableFuture.class, "failedFuture", Throwable.class)
        .check(
            compiled(
                "classes",
                "raft-core",
                "raft-storage",
                "raft-transport-netty",
                "raft-extensions/coordination"));
  }

  /** A logger runs the user's code, so only the thread for log lines may call it. */
  @Test
  void librariesLogInTheBackgroundOnly() {
    noClasses()
        .that()
        .haveNameNotMatching(".*\\.(BackgroundLogger|LeaderTask)") // has a thread of its own
        .should()
        .dependOnClassesThat()
        .haveFullyQualifiedName("org.slf4j.LoggerFactory")
        .check(LIBRARY);
  }

  @Test
  void librariesDoNotPrint() {
    noClasses()
        .that(
            DescribedPredicate.describe(
                "are no programs", c -> c.tryGetMethod("main", String[].class).isEmpty()))
        .should(GeneralCodingRules.ACCESS_STANDARD_STREAMS)
        .check(LIBRARY);
  }

  @Test
  void classNamesAreSpecific() {
    noClasses().should().haveNameMatching(".*(Impl|Manager|Utils?|Helper)").check(LIBRARY);
  }

  @Tag("slow")
  @Test
  void testsNeitherSleepNorAreDisabled() {
    JavaClasses tests =
        compiled(
            "test-classes",
            "raft-core",
            "raft-storage",
            "raft-transport-netty",
            "raft-examples",
            "raft-extensions/jackson",
            "raft-extensions/testkit",
            "raft-tests/integration");
    noClasses()
        .should()
        .callMethod(Thread.class, "sleep", long.class)
        .orShould()
        .callMethod(TimeUnit.class, "sleep", long.class)
        .orShould()
        .beAnnotatedWith(Disabled.class)
        .check(tests);
  }

  /** The compiler would silently ignore the option for this; {@code pom.xml} gives the reason. */
  @Test
  void concatenationsNeedNoLinking() throws IOException {
    try (InputStream code = NodeLoop.class.getResourceAsStream("NodeLoop.class")) {
      String constants = new String(code.readAllBytes(), StandardCharsets.ISO_8859_1);
      assertThat(constants.contains("StringConcatFactory")).as("links concatenations").isFalse();
    }
  }
}
