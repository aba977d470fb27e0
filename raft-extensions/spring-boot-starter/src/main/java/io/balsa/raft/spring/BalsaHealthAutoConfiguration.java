package io.balsa.raft.spring;

import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adds the health indicator {@code balsa}. Spring Boot 4 has moved the types that it needs. */
@AutoConfiguration(after = BalsaMonitoringAutoConfiguration.class)
@ConditionalOnBean(ReplicaHealth.class)
@ConditionalOnMissingBean(name = "balsaHealthIndicator")
class BalsaHealthAutoConfiguration {

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  static class SpringBoot3 {

    @Bean
    @ConditionalOnEnabledHealthIndicator("balsa")
    HealthIndicator balsaHealthIndicator(ReplicaHealth health) {
      return () ->
          health.report((status, details) -> Health.status(status).withDetails(details).build());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(org.springframework.boot.health.contributor.HealthIndicator.class)
  static class SpringBoot4 {

    @Bean
    @org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator(
        "balsa")
    org.springframework.boot.health.contributor.HealthIndicator balsaHealthIndicator(
        ReplicaHealth health) {
      return () ->
          health.report((status, details) ->
              org.springframework.boot.health.contributor.Health.status(status)
                  .withDetails(details)
                  .build());
    }
  }
}
