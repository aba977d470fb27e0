package io.balsa.raft.spring;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.http.ProblemDetail;

/** Gives web applications HTTP responses for failed requests to the cluster. */
@AutoConfiguration
@ConditionalOnWebApplication
@ConditionalOnClass(ProblemDetail.class)
class BalsaWebAutoConfiguration {

  @Bean
  FailureResponses balsaFailureResponses() {
    return new FailureResponses();
  }
}
