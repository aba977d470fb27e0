package io.balsa.raft.spring;

import io.balsa.raft.RaftNode;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/** Explains why Spring has no {@code RaftNode} for an application with its own state machine. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class MissingNodeAnalyzer extends AbstractFailureAnalyzer<NoSuchBeanDefinitionException> {
  private final Environment environment;

  MissingNodeAnalyzer(Environment environment) {
    this.environment = environment;
  }

  @Override
  protected @Nullable FailureAnalysis analyze(
      Throwable failure, NoSuchBeanDefinitionException cause) {
    if (cause.getBeanType() != RaftNode.class) {
      return null;
    }
    ClusterMembers cluster =
        ClusterMembers.of(Binder.get(environment).bindOrCreate("balsa", BalsaProperties.class));
    if (!cluster.isClient()) {
      return new FailureAnalysis(
          "The application injects %s, but the node has a different state machine."
              .formatted(cause.getResolvableType()),
          "Define your state machine as a bean, for example with @Component.",
          failure);
    }
    return new FailureAnalysis(
        ("The application injects a RaftNode, but this process, %s, has no node, because"
                + " balsa.members is %s.")
            .formatted(cluster.id(), cluster.nodes()),
        "Inject a RaftGroup, which every replica has, or add this process to balsa.members.",
        failure);
  }
}
