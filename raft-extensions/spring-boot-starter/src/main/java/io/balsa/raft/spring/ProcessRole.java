package io.balsa.raft.spring;

import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Whether this process is a node or a client of the nodes. */
abstract sealed class ProcessRole extends SpringBootCondition {
  private static final Pattern MISREAD_NAME =
      Pattern.compile("^\\xEF\\xBB\\xBF[#!]+balsa|b\\x00a\\x00l\\x00s\\x00a");

  private final boolean isClient;

  private ProcessRole(boolean isClient) {
    this.isClient = isClient;
  }

  /** Matches on the members, in development, and in a training run. */
  static final class Node extends ProcessRole {
    Node() {
      super(false);
    }
  }

  /** Matches on further replicas. */
  static final class Client extends ProcessRole {
    Client() {
      super(true);
    }
  }

  @Override
  public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata type) {
    BalsaProperties properties = bind(context.getEnvironment());
    if (TrainingRun.isActive()) {
      return new ConditionOutcome(!isClient, "a training run has a node without a cluster");
    }
    ClusterMembers cluster = ClusterMembers.of(properties);
    String reason =
        "this process, %s, is %s balsa.members %s"
            .formatted(cluster.id(), cluster.isClient() ? "not in" : "a node of", cluster.nodes());
    return new ConditionOutcome(cluster.isClient() == isClient, reason);
  }

  /**
   * Reads the properties, and refuses unknown ones. Environment variables and system properties are
   * exempt, because the tool and the library have their own, such as BALSA_NODES and balsa.skip.
   * With {@code ignoreUnknownFields = false}, Spring Boot would print the value of the unknown
   * property, which may be a private key or a password.
   */
  private static BalsaProperties bind(Environment environment) {
    checkEncoding(environment);
    BindHandler strict =
        new NoUnboundElementsBindHandler(BindHandler.DEFAULT, new UnboundElementsSourceFilter());
    try {
      return Binder.get(environment)
          .bindOrCreate("balsa", Bindable.of(BalsaProperties.class), strict);
    } catch (BindException e) {
      if (e.getCause() instanceof UnboundConfigurationPropertiesException unknown) {
        throw new InvalidPropertyException(
            unknown.getUnboundProperties().stream()
                .map(p -> "%s is an unknown property (%s).".formatted(p.getName(), p.getOrigin()))
                .collect(Collectors.joining(System.lineSeparator())),
            "Correct the name, or remove the property. docs/reference/configuration.md lists all"
                + " properties, and the settings that need a NodeCustomizer or a JVM option.",
            null);
      }
      throw e;
    }
  }

  /**
   * Spring Boot reads a properties file as Latin-1, and drops strange characters from the names. So
   * a first line that is commented out takes effect if a byte order mark precedes it.
   */
  private static void checkEncoding(Environment environment) {
    for (PropertySource<?> source : ((ConfigurableEnvironment) environment).getPropertySources()) {
      if (source instanceof MapPropertySource file
          && file.getSource().keySet().stream().anyMatch(MISREAD_NAME.asPredicate())) {
        throw new InvalidPropertyException(
            "%s has UTF-16 or a byte order mark, which Spring Boot misreads."
                .formatted(file.getName()),
            "Save the file as UTF-8 without a byte order mark.",
            null);
      }
    }
  }
}
