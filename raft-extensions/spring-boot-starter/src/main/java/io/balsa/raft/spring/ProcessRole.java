package io.balsa.raft.spring;

import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Whether this process is a node or a client of the nodes. */
abstract sealed class ProcessRole extends SpringBootCondition {
  private final boolean isClient;

  private ProcessRole(boolean isClient) {
    this.isClient = isClient;
  }

  /** Matches on the members, and in development. */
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
    ClusterMembers cluster =
        ClusterMembers.of(
            Binder.get(context.getEnvironment()).bindOrCreate("balsa", BalsaProperties.class));
    String reason =
        "this process, %s, is %s balsa.members %s"
            .formatted(cluster.id(), cluster.isClient() ? "not in" : "a node of", cluster.nodes());
    return new ConditionOutcome(cluster.isClient() == isClient, reason);
  }
}
