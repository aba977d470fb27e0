package io.balsa.raft.cli.view;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftException;
import java.util.Collection;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/** Classifies the failures of requests to nodes, and combines them for the operator. */
public final class Failures {
  private Failures() {}

  /** Returns the failure of a request. Any other cause is a bug, and is thrown. */
  public static RaftException failure(CompletionException e) {
    if (e.getCause() instanceof RaftException failure) {
      return failure;
    }
    throw e;
  }

  /** Returns the exception for a request that no node could execute, with the next step. */
  public static RaftException noResponse(Collection<RaftException> failures) {
    for (RaftException failure : failures) {
      if (isPermanent(failure)) {
        return failure;
      }
    }
    String all = failures.stream().map(Throwable::getMessage).collect(Collectors.joining("\n"));
    boolean hasNextStep = all.contains(". ");
    String separator = failures.size() == 1 ? ". " : "\n";
    return new NotExecutedException(hasNextStep ? all : all + separator + nextStep(all));
  }

  /** Returns whether it is useless to try again, for example without a permission. */
  public static boolean isPermanent(RaftException failure) {
    return failure instanceof NotExecutedException refused && refused.isPermanent();
  }

  private static String nextStep(String reasons) {
    if (reasons.contains("expected a certificate for")) {
      return "Check --certificate, --key and --node-name";
    }
    return reasons.contains("TLS handshake failed")
        ? "Check --authorities, and the certificates of the nodes"
        : "Check --nodes and --group, and that the nodes run";
  }
}
