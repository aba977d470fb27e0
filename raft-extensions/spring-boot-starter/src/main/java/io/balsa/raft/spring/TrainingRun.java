package io.balsa.raft.spring;

import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.SpringProperties;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Matches if Spring halts the JVM once it has created the beans, as an image build does to fill an
 * AOT cache. Such a process must not act as a replica, even if it has the properties of one.
 */
final class TrainingRun implements Condition {
  static boolean isActive() {
    return "onRefresh".equalsIgnoreCase(SpringProperties.getProperty("spring.context.exit"));
  }

  @Override
  public boolean matches(ConditionContext context, AnnotatedTypeMetadata type) {
    return isActive();
  }
}
