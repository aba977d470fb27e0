package io.balsa.raft.spring;

import static java.util.Objects.requireNonNull;

import java.net.URI;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.context.ApplicationContext;

/**
 * Decides whether an application may run without members, as a single temporary node.
 *
 * <p>In production, each replica would be a cluster of its own, and all of them would hold the same
 * lock. A property cannot tell development from production: it would end up in the default profile,
 * which is the one that applies when the profile with the members is forgotten. The class path can,
 * because only IDEs and build tools run an application from the output directory of a compiler.
 */
final class DevelopmentMode {
  /** The output directories of Maven, Gradle, IntelliJ IDEA, and Eclipse with Gradle. */
  private static final Pattern COMPILER_OUTPUT =
      Pattern.compile(
          "file:.*/(target/(test-)?classes|build/classes/(java|kotlin|groovy|scala)/.+"
              + "|out/(production|test)/[^/]+|bin/(main|test))/");

  private DevelopmentMode() {}

  /** Throws an {@link InvalidPropertyException} if the application is packaged. */
  static void checkAllowed(ApplicationContext context) {
    if (codeLocations(requireNonNull(context.getClassLoader()))
        .noneMatch(COMPILER_OUTPUT.asMatchPredicate())) {
      throw new InvalidPropertyException(
          ("balsa.members is missing, and the active profiles are %s. A packaged application needs"
                  + " its members, or each replica would have its own locks and data.")
              .formatted(Arrays.toString(context.getEnvironment().getActiveProfiles())),
          "Set balsa.members to host:port of all nodes, or activate the profile that contains them."
              + " To run a single node on this machine, pass --balsa.members=n1=localhost:7001"
              + " --balsa.id=n1 --balsa.data=data --balsa.insecure=true",
          null);
    }
  }

  /** Includes the module path, on which IDEs put an application that has a module descriptor. */
  private static Stream<String> codeLocations(ClassLoader loader) {
    Stream<URI> modules =
        ModuleLayer.boot().configuration().modules().stream()
            .flatMap(module -> module.reference().location().stream());
    return Stream.concat(loader.resources(""), modules).map(Object::toString);
  }
}
