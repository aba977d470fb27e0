package io.balsa.raft.testkit.simulation;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.io.PrintWriter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs a test class or method for {@link Mutants}, as far as {@code mvn verify} would. */
public final class FastTests {
  static final String PASSED = "the selected tests have passed";
  static final String FAILED = "a selected test has failed";

  private FastTests() {}

  /** The argument is {@code package.Class} or {@code package.Class#method}. */
  public static void main(String[] args) {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(args[0].contains("#") ? selectMethod(args[0]) : selectClass(args[0]))
                .filters(TagFilter.excludeTags("slow", "timing"))
                .build(),
            listener);
    TestExecutionSummary summary = listener.getSummary();
    summary.printFailuresTo(new PrintWriter(System.out));
    if (summary.getTotalFailureCount() > 0) {
      System.out.println(FAILED);
    } else if (summary.getTestsSucceededCount() > 0) {
      System.out.println(PASSED);
    }
    System.exit(0); // a failed test may leave threads behind
  }
}
