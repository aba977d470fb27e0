package io.balsa.raft.tests.project;

import static com.tngtech.archunit.core.domain.JavaModifier.PROTECTED;
import static com.tngtech.archunit.core.domain.JavaModifier.PUBLIC;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.balsa.raft.model.Unstable;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Exports;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Rules for the public signatures of all published modules. {@code docs/internals/releasing.md}
 * says which parts of them are stable.
 */
class PublicApiTest {
  private static final Path ROOT = Path.of("../..");

  private static final List<String> UNSTABLE_PACKAGES =
      List.of("io.balsa.raft.core", "io.balsa.raft.core.log", "io.balsa.raft.testkit.disk");

  /**
   * The libraries whose types may be in signatures. Netty and Jackson are not, and protobuf is only
   * in its codec.
   */
  private static final Pattern LIBRARIES =
      Pattern.compile("(javax?|io\\.micrometer|org\\.(slf4j|junit|springframework))\\..*");

  /** The directories with the compiled classes. */
  private static List<Path> modules;

  /** The packages that japicmp compares with the previous release. */
  private static List<String> stablePackages;

  private static List<JavaClass> api;

  @BeforeAll
  static void readModules() throws IOException {
    try (Stream<Path> extensions = Files.list(ROOT.resolve("raft-extensions"))) {
      modules =
          Stream.concat(
                  Stream.of("raft-core", "raft-storage", "raft-transport-netty").map(ROOT::resolve),
                  extensions.filter(module -> Files.exists(module.resolve("src/main/java"))))
              .map(module -> module.resolve("target/classes"))
              .toList();
    }
    stablePackages =
        Pattern.compile("<include>(io\\.balsa\\.[\\w.]+)</include>")
            .matcher(Files.readString(ROOT.resolve("pom.xml")))
            .results()
            .map(include -> include.group(1))
            .toList();
    api =
        new ClassFileImporter().importPaths(modules).stream().filter(PublicApiTest::isApi).toList();
    assertThat(api)
        .as("all modules are compiled")
        .extracting(JavaClass::getPackageName)
        .containsAll(stablePackages);
  }

  @Test
  void modulesExportOnlyTheApi() {
    Stream<String> exported =
        ModuleFinder.of(
                modules.stream()
                    .filter(module -> Files.exists(module.resolve("module-info.class")))
                    .toArray(Path[]::new))
            .findAll()
            .stream()
            .flatMap(module -> module.descriptor().exports().stream())
            .filter(exports -> !exports.isQualified())
            .map(Exports::source);
    assertThat(exported).isNotEmpty().allMatch(PublicApiTest::isApiPackage);
  }

  /** A member that leads from one of our modules into another must be marked itself. */
  @Test
  void onlyUnstableMembersMentionInternalTypes() {
    assertThat(
            mentions().filter(m -> !m.isMarked() && isInternal(m.type()) && !isOfProtobufCodec(m)))
        .isEmpty();
  }

  @Test
  void stableSignaturesMentionNoUnstableTypes() {
    assertThat(
            mentions().filter(m -> !m.isMarked() && !isUnstable(m.owner()) && isUnstable(m.type())))
        .isEmpty();
  }

  @Test
  void missingResultsAreNullable() {
    assertThat(api).allMatch(type -> type.getPackage().isAnnotatedWith(NullMarked.class));
    assertThat(mentions().filter(m -> m.type().isEquivalentTo(Optional.class))).isEmpty();
  }

  /** An upgrade step names a break as {@code `Outer.Type`} or {@code `Outer.Type.member`}. */
  @Test
  void eachListedBreakHasAnUpgradeStep() throws IOException {
    String steps =
        Pattern.compile("(?ms)^## From the previous release$.*?(?=^## |\\z)")
            .matcher(Files.readString(ROOT.resolve("docs/reference/earlier-builds.md")))
            .results()
            .findFirst()
            .orElseThrow()
            .group();
    String profile = Files.readString(ROOT.resolve("pom.xml")).split("<id>api</id>", 2)[1];
    Stream<String> breaks =
        Pattern.compile("<exclude>\\s*(?!@io\\.balsa\\.raft\\.model\\.Unstable<)([^<(]+)")
            .matcher(profile.substring(0, profile.indexOf("</profile>")))
            .results()
            .map(exclude -> exclude.group(1).strip().replaceFirst("^([a-z]\\w*\\.)+(?=[A-Z])", ""))
            .map(name -> name.replaceAll("[$#]", "."));
    assertThat(breaks.filter(name -> !steps.contains("`" + name + "`")))
        .as("breaks in pom.xml that earlier-builds.md does not name for the previous release")
        .isEmpty();
  }

  /**
   * A type in a public signature.
   *
   * @param place the member, or the class if the type is one of its supertypes
   * @param isMarked whether the member is {@link Unstable}. An interface counts as marked if the
   *     class marks all methods that it implements for this interface
   */
  private record Mention(JavaClass owner, String place, boolean isMarked, JavaClass type) {
    @Override
    public String toString() {
      return place + " mentions " + type.getName();
    }
  }

  private static Stream<Mention> mentions() {
    List<Mention> all = new ArrayList<>();
    for (JavaClass owner : api) {
      List<JavaType> supertypes = new ArrayList<>(owner.getInterfaces());
      owner.getSuperclass().ifPresent(supertypes::add);
      for (JavaType supertype : supertypes) {
        for (JavaClass type : supertype.getAllInvolvedRawTypes()) {
          all.add(new Mention(owner, owner.getName(), marksAllMethods(owner, type), type));
        }
      }
      for (JavaMember member : owner.getMembers()) {
        if (isPublic(member)) {
          boolean isMarked = member.isAnnotatedWith(Unstable.class);
          for (JavaClass type : member.getAllInvolvedRawTypes()) {
            all.add(new Mention(owner, member.getFullName(), isMarked, type));
          }
        }
      }
    }
    return all.stream();
  }

  private static boolean marksAllMethods(JavaClass owner, JavaClass supertype) {
    List<String> marked =
        owner.getMethods().stream()
            .filter(method -> method.isAnnotatedWith(Unstable.class))
            .map(JavaMethod::getName)
            .toList();
    List<String> required = supertype.getAllMethods().stream().map(JavaMethod::getName).toList();
    return supertype.isInterface() && !required.isEmpty() && marked.containsAll(required);
  }

  private static boolean isOfProtobufCodec(Mention mention) {
    return mention.owner().getPackageName().equals("io.balsa.raft.protobuf")
        && mention.type().getPackageName().equals("com.google.protobuf");
  }

  private static boolean isInternal(JavaClass type) {
    return !type.isPrimitive() && !isApi(type) && !LIBRARIES.matcher(type.getName()).matches();
  }

  private static boolean isApi(JavaClass type) {
    return isApiPackage(type.getPackageName())
        && isPublic(type)
        && type.getEnclosingClass().map(PublicApiTest::isApi).orElse(true);
  }

  private static boolean isApiPackage(String name) {
    return stablePackages.contains(name) || UNSTABLE_PACKAGES.contains(name);
  }

  private static boolean isUnstable(JavaClass type) {
    return UNSTABLE_PACKAGES.contains(type.getPackageName())
        || type.isAnnotatedWith(Unstable.class)
        || type.getEnclosingClass().map(PublicApiTest::isUnstable).orElse(false);
  }

  private static boolean isPublic(HasModifiers declaration) {
    return declaration.getModifiers().contains(PUBLIC)
        || declaration.getModifiers().contains(PROTECTED);
  }
}
