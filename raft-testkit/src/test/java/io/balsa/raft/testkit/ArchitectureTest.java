package io.balsa.raft.testkit;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.GeneralCodingRules;
import io.balsa.raft.spi.HostStorage;
import io.balsa.raft.spi.Storage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;

/**
 * Rules for the code that the compiler does not check. {@code docs/architecture.md} draws the
 * permitted dependencies.
 */
class ArchitectureTest {
  private static final String BASE = "io.balsa.raft";
  private static final String STORE = ".internal.store";
  private static final String VALUE = ".internal.value";
  private static final String NETTY = ".transport.netty";
  private static final String CODEC = NETTY + ".codec";

  /** Each package, and the packages that it may refer to. */
  private static final Map<String, Set<String>> MAY_REFER_TO =
      Map.ofEntries(
          entry(".model", Set.of()),
          entry("", Set.of(".model")),
          entry(".core", Set.of(".model")),
          entry(VALUE, Set.of(".model", "")),
          entry(STORE, Set.of(".model", "")),
          entry(".spi", Set.of(".model", "", STORE)),
          entry(".internal.session", Set.of(".model", "", ".spi")),
          entry(".internal.link", Set.of(".model", "", STORE, ".spi")),
          entry(
              ".internal.monitor",
              Set.of(".model", "", STORE, VALUE, ".core", ".spi", ".internal.link")),
          entry(
              ".internal",
              Set.of(
                  ".model",
                  "",
                  STORE,
                  VALUE,
                  ".core",
                  ".spi",
                  ".internal.session",
                  ".internal.monitor",
                  ".internal.link")),
          entry(
              ".internal.host",
              Set.of(".model", "", STORE, ".spi", ".internal.monitor", ".internal.link")),
          entry(".storage", Set.of(".model", "", STORE, ".core", ".spi")),
          entry(NETTY, Set.of(".model")),
          entry(NETTY + ".concurrent", Set.of()),
          entry(CODEC, Set.of(".model", "", VALUE, ".spi", NETTY + ".concurrent")),
          entry(NETTY + ".tls", Set.of(".model", "", ".spi", NETTY, CODEC, NETTY + ".concurrent")),
          entry(
              NETTY + ".internal",
              Set.of(".model", "", ".spi", NETTY, CODEC, NETTY + ".concurrent", NETTY + ".tls")),
          entry(
              ".client",
              Set.of(
                  ".model",
                  "",
                  ".spi",
                  NETTY,
                  CODEC,
                  NETTY + ".internal",
                  NETTY + ".concurrent",
                  NETTY + ".tls")));

  private static final DescribedPredicate<JavaClass> EXPORTED =
      resideInAnyPackage(
          Stream.of("", ".core", ".model", ".spi", ".storage", NETTY, ".client")
              .map(BASE::concat)
              .toArray(String[]::new));

  /** They may refer to everything in their module, and no other package refers to them. */
  private static final DescribedPredicate<JavaClass> ENTRY_POINT =
      DescribedPredicate.describe(
          "entry point",
          c ->
              c.getName()
                  .matches(
                      ".*\\.(RaftNode|RaftHost|GroupLifecycle|LeaderTask|NettyTransport|NetworkTransport|RaftClient)(\\$.*)?"));

  private static final JavaClasses LIBRARY =
      compiled("classes", "core", "storage", "transport-netty");

  private static JavaClasses compiled(String directory, String... modules) {
    return new ClassFileImporter()
        .importPaths(
            Stream.of(modules)
                .map(module -> Path.of("..", "raft-" + module, "target", directory))
                .toList());
  }

  @Test
  void packagesReferToEachOtherInOneDirection() {
    MAY_REFER_TO.forEach(
        (name, others) -> {
          DescribedPredicate<JavaClass> permitted =
              resideInAnyPackage(others.stream().map(BASE::concat).toArray(String[]::new))
                  .and(DescribedPredicate.not(ENTRY_POINT))
                  .or(resideInAPackage(BASE + name))
                  .or(resideOutsideOfPackage("io.balsa.."));
          classes()
              .that(resideInAPackage(BASE + name).and(DescribedPredicate.not(ENTRY_POINT)))
              .should()
              .onlyDependOnClassesThat(permitted)
              .check(LIBRARY);
        });
    Set<String> packages = new TreeSet<>();
    LIBRARY.forEach(c -> packages.add(c.getPackageName().substring(BASE.length())));
    assertThat(packages)
        .as("packages in this test")
        .isEqualTo(new TreeSet<>(MAY_REFER_TO.keySet()));
  }

  @Test
  void packagesHaveNoCycle() {
    slices()
        .matching("io.balsa.(**)")
        .should()
        .beFreeOfCycles()
        .ignoreDependency(ENTRY_POINT, DescribedPredicate.alwaysTrue())
        .check(LIBRARY);
  }

  @Test
  void algorithmIsPure() {
    noClasses()
        .that()
        .resideInAPackage(BASE + ".core")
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
        .areDeclaredInClassesThat()
        .resideInAPackage(BASE + ".core")
        .and()
        .areStatic()
        .should()
        .beFinal()
        .check(LIBRARY);
  }

  /** Types of the public API are exported, too. */
  @Test
  void publicApiContainsNoInternalType() {
    List<String> wrong = new ArrayList<>();
    for (JavaClass type : LIBRARY.that(EXPORTED)) {
      if (!type.getPackage().isAnnotatedWith(NullMarked.class)) {
        wrong.add(type.getPackageName() + " is not @NullMarked");
      }
      if (isVisible(type)) {
        signature(type)
            .flatMap(t -> t.getAllInvolvedRawTypes().stream())
            .filter(t -> !t.isPrimitive() && !t.getPackageName().matches("(java|org\\.slf4j).*"))
            .filter(t -> !EXPORTED.test(t) && !isHiddenPartOfStorage(type, t))
            .forEach(t -> wrong.add(type.getName() + " mentions " + t.getName()));
        signature(type)
            .filter(t -> t.toErasure().isEquivalentTo(Optional.class))
            .forEach(t -> wrong.add(type.getName() + " has an Optional; use null and @Nullable"));
      }
    }
    assertThat(wrong).isEmpty();
  }

  /** A service only passes a storage on. Its methods for the runtime are hidden in the Javadoc. */
  private static boolean isHiddenPartOfStorage(JavaClass type, JavaClass part) {
    return (type.isAssignableTo(Storage.class) || type.isAssignableTo(HostStorage.class))
        && part.getPackageName().equals(BASE + STORE);
  }

  private static boolean isVisible(JavaClass type) {
    return isPublic(type) && type.getEnclosingClass().map(ArchitectureTest::isVisible).orElse(true);
  }

  private static boolean isPublic(HasModifiers member) {
    return member.getModifiers().contains(JavaModifier.PUBLIC)
        || member.getModifiers().contains(JavaModifier.PROTECTED);
  }

  private static Stream<JavaType> signature(JavaClass type) {
    List<JavaType> types = new ArrayList<>(type.getInterfaces());
    type.getSuperclass().ifPresent(types::add);
    for (JavaCodeUnit unit : type.getCodeUnits()) {
      if (isPublic(unit)) {
        types.add(unit.getReturnType());
        types.addAll(unit.getParameterTypes());
        types.addAll(unit.getExceptionTypes());
      }
    }
    type.getFields().stream()
        .filter(ArchitectureTest::isPublic)
        .map(JavaField::getType)
        .forEach(types::add);
    return types.stream();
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

  @Test
  void testsNeitherSleepNorAreDisabled() {
    JavaClasses tests =
        compiled("test-classes", "core", "storage", "transport-netty", "examples", "testkit");
    noClasses()
        .should()
        .callMethod(Thread.class, "sleep", long.class)
        .orShould()
        .callMethod(TimeUnit.class, "sleep", long.class)
        .orShould()
        .beAnnotatedWith(Disabled.class)
        .check(tests);
  }
}
