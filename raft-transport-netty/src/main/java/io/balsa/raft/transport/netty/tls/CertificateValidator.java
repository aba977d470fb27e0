package io.balsa.raft.transport.netty.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.X509TrustManager;

/** Wraps a trust manager, so that its errors name the certificate. */
final class CertificateValidator implements X509TrustManager {
  /** The key type that Java reports for TLS 1.3. */
  static final String ANY_KEY = "UNKNOWN";

  /** The time for which the refusal of an early or expired certificate is a warning. */
  private static final Duration NOTICE = Duration.ofMinutes(1);

  volatile X509TrustManager delegate;

  /** The end of that warning. */
  private volatile Instant warnsUntil = Instant.MIN;

  CertificateValidator(X509TrustManager delegate) {
    this.delegate = delegate;
  }

  private interface Check {
    void run() throws CertificateException;
  }

  private void validate(X509Certificate[] chain, Check check) throws CertificateException {
    Instant begin = Instant.now();
    try {
      check.run();
    } catch (CertificateException e) {
      for (int i = 0; i < chain.length; i++) {
        checkDates(Arrays.copyOfRange(chain, i, chain.length), begin, e);
      }
      throw refusal(chain[0], " is not trusted: " + rootOf(e), e);
    }
  }

  /** Throws if the first certificate was early when the check began, or has expired since. */
  private void checkDates(X509Certificate[] chain, Instant begin, CertificateException cause)
      throws CertificateException {
    Instant start = chain[0].getNotBefore().toInstant();
    Instant end = chain[0].getNotAfter().toInstant();
    boolean isEarly = start.isAfter(begin);
    if (!isEarly && !end.isBefore(Instant.now())) {
      return;
    }
    if (isSignedByAuthority(chain)) {
      Instant latest = begin.plus(NOTICE);
      Instant until = isEarly && start.isBefore(latest) ? start : latest;
      if (until.isAfter(warnsUntil) || !refusesForDates(begin)) {
        warnsUntil = until;
      }
    }
    String reason = isEarly ? " is not valid before " + start : " expired at " + end + ". Renew it";
    throw refusal(chain[0], reason, cause);
  }

  private static CertificateException refusal(
      X509Certificate certificate, String reason, CertificateException cause) {
    return new CertificateException("the certificate of " + nameOf(certificate) + reason, cause);
  }

  /**
   * Java checks the time before the signature, but a forged certificate must not cause a warning. A
   * copy of a real one does, because TLS checks the possession of the key later. Uses only trusted
   * keys, because a check with a huge key of a stranger would take minutes.
   */
  private boolean isSignedByAuthority(X509Certificate[] chain) {
    List<X509Certificate> trusted = new ArrayList<>(List.of(getAcceptedIssuers()));
    for (int i = chain.length - 1; i > 0; i--) {
      if (chain[i].getBasicConstraints() >= 0 && isSigned(chain[i], trusted)) {
        trusted.add(chain[i]);
      }
    }
    return isSigned(chain[0], trusted);
  }

  private static boolean isSigned(X509Certificate certificate, List<X509Certificate> issuers) {
    return issuers.stream().anyMatch(issuer -> isSigned(certificate, issuer));
  }

  static boolean isSigned(X509Certificate certificate, X509Certificate issuer) {
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /** Returns whether a certificate of a trusted authority was recently refused for its dates. */
  boolean refusesForDates(Instant now) {
    Instant until = warnsUntil;
    boolean wasClockAhead = until.isAfter(now.plus(NOTICE.multipliedBy(2)));
    return now.isBefore(until) && !wasClockAhead;
  }

  private static String nameOf(X509Certificate certificate) {
    return Identities.names(certificate)
        + " issued by "
        + certificate.getIssuerX500Principal().getName();
  }

  private static String rootOf(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return root.getMessage() == null ? root.getClass().getSimpleName() : root.getMessage();
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    validate(chain, () -> delegate.checkClientTrusted(chain, authType));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    validate(chain, () -> delegate.checkServerTrusted(chain, authType));
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return delegate.getAcceptedIssuers();
  }
}
