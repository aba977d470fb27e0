package io.balsa.raft.spring;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.http.ProblemDetail;

/**
 * Gives web applications HTTP responses for failed requests to the cluster. Spring calls only the
 * first advice that matches, and asks those of equal order in the order of their beans, so this
 * configuration comes last.
 */
@AutoConfiguration
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnWebApplication
@ConditionalOnClass(ProblemDetail.class)
class BalsaWebAutoConfiguration {

  @Bean
  FailureResponses balsaFailureResponses() {
    return new FailureResponses();
  }
}
