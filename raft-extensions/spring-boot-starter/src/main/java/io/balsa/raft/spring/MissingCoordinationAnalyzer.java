package io.balsa.raft.spring;

import io.balsa.raft.coordination.Coordination;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Explains why Spring has no locks for a service whose state machine is on disk. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class MissingCoordinationAnalyzer
    extends AbstractFailureAnalyzer<NoSuchBeanDefinitionException> {
  private final BeanFactory beans;

  MissingCoordinationAnalyzer(BeanFactory beans) {
    this.beans = beans;
  }

  @Override
  protected @Nullable FailureAnalysis analyze(
      Throwable failure, NoSuchBeanDefinitionException cause) {
    Class<?> type = cause.getBeanType();
    if (type == null
        || !needsCoordination(type)
        || cause.getNumberOfBeansFound() > 0
        || !beans.containsBean(NodeConfiguration.COORDINATION)) {
      return null;
    }
    return new FailureAnalysis(
        "The service uses Coordination, a LockRegistry or ShedLock, but its state machine keeps its"
            + " state on disk. Locks need timers, which such a state machine cannot have.",
        "Remove that use, or define a Coordination bean that connects to another cluster.",
        failure);
  }

  /** Spring Integration may be absent, so its types are compared by name. */
  private static boolean needsCoordination(Class<?> type) {
    return type == Coordination.class
        || type.getName().startsWith("org.springframework.integration.support.locks.");
  }
}
