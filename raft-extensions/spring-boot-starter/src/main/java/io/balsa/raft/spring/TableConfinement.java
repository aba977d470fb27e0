package io.balsa.raft.spring;

import io.balsa.raft.internal.support.ManagedState;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Forbids reading the tables of a bean until a node takes them over. Until then, they are empty,
 * and on a replica without a node they stay empty. Having no order, this processor runs after those
 * that create proxies, which the state machine then refuses.
 */
final class TableConfinement implements BeanPostProcessor {
  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (bean instanceof ManagedState tables) {
      tables.confine(() -> false);
    }
    return bean;
  }
}
