package io.balsa.raft.spring;

import io.balsa.raft.status.NodeStatus.Check;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/** Adds the health indicator {@code balsa}. */
@AutoConfiguration(after = BalsaMonitoringAutoConfiguration.class)
@ConditionalOnClass(HealthIndicator.class)
@ConditionalOnBean(ReplicaHealth.class)
@ConditionalOnMissingBean(name = "balsaHealthIndicator")
class BalsaHealthAutoConfiguration {

  @Bean
  @ConditionalOnEnabledHealthIndicator("balsa")
  HealthIndicator balsaHealthIndicator(ReplicaHealth health) {
    return () -> {
      Check check = health.check();
      return Health.status(health.statusOf(check)).withDetail("reason", check.reason()).build();
    };
  }
}
