package io.balsa.raft.spring;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.CoordinationState;
import java.io.IOException;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Primary;

/**
 * Defines the beans of a process that runs a Raft node, as opposed to one that is only a client of
 * the cluster. Does not apply if the application defines its own {@link RaftNode}.
 */
@Configuration(proxyBeanMethods = false)
@Conditional(ProcessRole.Node.class)
@ConditionalOnMissingBean(RaftNode.class)
class NodeConfiguration {
  /** The name of a bean that exists only if the application has no state machine of its own. */
  static final String LOCKS_NODE = "locksNode";

  /**
   * Whether the state machine keeps its state on disk, which rules out distributed locks. Set
   * before the node starts, because only the node may call the state machine afterwards.
   */
  private boolean isOnDisk;

  @Bean
  @ConditionalOnMissingBean
  CoordinationState coordinationState() {
    return new CoordinationState();
  }

  /**
   * Starts the node. The state of the locks is replicated along with an in-memory state machine.
   */
  @Bean
  NodeProcess nodeProcess(
      BalsaProperties properties,
      ApplicationContext context,
      CoordinationState locks,
      ObjectProvider<StateMachine> stateMachines,
      ObjectProvider<NodeCustomizer> customizers) {
    boolean isTraining = TrainingRun.isActive();
    ClusterMembers cluster = isTraining ? ClusterMembers.TRAINING : ClusterMembers.of(properties);
    if (cluster.nodes().isEmpty() && !isTraining) {
      DevelopmentMode.checkAllowed(context);
    }
    StateMachine stateMachine = stateMachine(stateMachines, locks);
    RaftNode.Builder<StateMachine> builder = RaftNode.builder(cluster.id().value(), stateMachine);
    isOnDisk = stateMachine.appliedIndex() != StateMachine.IN_MEMORY;
    if (stateMachine != locks && !isOnDisk) {
      builder.decorate(locks::combinedWith);
    }
    customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
    UnusedBeans.report(context, properties);
    return NodeProcess.start(properties, context, cluster, builder);
  }

  /**
   * Returns the state machine of the application, or the one for locks if the application has none.
   */
  private static StateMachine stateMachine(
      ObjectProvider<StateMachine> stateMachines, CoordinationState locks) {
    List<StateMachine> own = stateMachines.stream().filter(bean -> bean != locks).toList();
    if (own.size() > 1) {
      throw new IllegalStateException(
          "an application can have one bean of the type StateMachine, but has " + own);
    }
    return own.isEmpty() ? locks : own.get(0);
  }

  /**
   * The node of an application that only uses locks. The bean has a precise type, so that the
   * injection of, say, a {@code RaftNode<Orders>} fails if {@code Orders} is not a bean. Otherwise
   * it would get this node, and its commands would be lost.
   */
  @Bean(name = LOCKS_NODE, destroyMethod = "")
  @ConditionalOnMissingBean(value = StateMachine.class, ignored = CoordinationState.class)
  @SuppressWarnings("unchecked")
  RaftNode<CoordinationState> locksNode(NodeProcess process) {
    return (RaftNode<CoordinationState>) (RaftNode<?>) process.node();
  }

  /**
   * Fails the injection of a {@link RaftGroup} if the application has no state machine. No node
   * could apply its commands, so the first one would suspend them all.
   */
  @Bean(destroyMethod = "")
  @Lazy
  @Primary
  @ConditionalOnMissingBean(value = StateMachine.class, ignored = CoordinationState.class)
  RaftGroup groupWithoutStateMachine(NodeProcess process) {
    if (TrainingRun.isActive()) {
      return process.node(); // in production, the application may be a client
    }
    throw new IllegalStateException(
        "the application injects a RaftGroup, but has no bean of the type StateMachine: define your state machine as a bean, for example with @Component");
  }

  /** The node of an application with a state machine. The {@link NodeProcess} closes it. */
  @Bean(destroyMethod = "")
  @ConditionalOnMissingBean(RaftNode.class)
  RaftNode<?> raftNode(NodeProcess process) {
    return process.node();
  }

  /** For an application that is a client in production. It reaches only the node of this run. */
  @Bean
  @Lazy
  @Fallback
  @Conditional(TrainingRun.class)
  @ConditionalOnMissingBean
  RaftClient trainingClient(NodeProcess process) throws IOException {
    return RaftClient.builder(process.address()).insecure().open();
  }

  /** Lazy, so that a state on disk fails only an application that injects this bean. */
  @Bean
  @Lazy
  @ConditionalOnMissingBean
  Coordination coordination(RaftNode<?> node, CoordinationState locks) {
    if (isOnDisk) {
      throw new NoCoordinationException();
    }
    return Coordination.of(node, locks);
  }
}
