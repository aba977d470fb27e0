package io.balsa.raft.spring;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Makes Spring Boot print the problem and its solution instead of a stack trace. */
final class InvalidPropertyAnalyzer extends AbstractFailureAnalyzer<InvalidPropertyException> {
  @Override
  protected FailureAnalysis analyze(Throwable failure, InvalidPropertyException cause) {
    return new FailureAnalysis(cause.problem(), cause.solution(), failure);
  }
}
