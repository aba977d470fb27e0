package io.balsa.raft.spring;

import io.balsa.raft.coordination.Coordination;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.integration.support.locks.LockRegistry;

/** Gives the locks of the cluster to Spring Integration and ShedLock. */
@AutoConfiguration(after = BalsaAutoConfiguration.class)
@ConditionalOnBean(Coordination.class)
class BalsaLockAutoConfiguration {

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockRegistry.class)
  static class SpringIntegration {

    @Bean
    @Lazy // Spring Integration has many uses without locks
    @ConditionalOnMissingBean(LockRegistry.class)
    ClusterLockRegistry lockRegistry(Coordination coordination) {
      return new ClusterLockRegistry(coordination);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockProvider.class)
  static class ShedLock {

    @Bean
    @ConditionalOnMissingBean(LockProvider.class)
    ClusterLockProvider lockProvider(Coordination coordination) {
      return new ClusterLockProvider(coordination);
    }
  }
}
