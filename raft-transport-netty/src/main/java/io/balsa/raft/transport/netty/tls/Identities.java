package io.balsa.raft.transport.netty.tls;

import io.balsa.raft.spi.Principal;
import io.balsa.raft.transport.netty.Tls;
import io.balsa.raft.transport.netty.codec.Wire;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;

/** Calls the user's identity mapper, with errors that name the certificate. */
final class Identities {
  private Identities() {}

  /** Returns a node or a client, which may belong to another cluster. */
  static Principal of(X509Certificate certificate, Tls tls) throws CertificateException {
    try {
      Principal identity = tls.identities().identify(certificate, tls.clusterName());
      if (identity == null || identity instanceof Principal.Anonymous) {
        throw new CertificateException("the IdentityMapper accepts none of its names");
      }
      return identity;
    } catch (CertificateException | RuntimeException e) {
      throw new CertificateException(
          Wire.printable(
              "the certificate of %s does not identify a node or client: %s"
                  .formatted(
                      names(certificate), e instanceof RuntimeException ? e : e.getMessage())),
          e);
    }
  }

  /** Returns the subject and its alternative names. */
  static String names(X509Certificate certificate) {
    String subject = certificate.getSubjectX500Principal().getName();
    try {
      Collection<List<?>> all = certificate.getSubjectAlternativeNames();
      return all == null
          ? subject
          : subject
              + " "
              + all.stream().map(name -> name.get(1)).filter(String.class::isInstance).toList();
    } catch (CertificateParsingException e) {
      return subject + " with corrupt alternative names";
    }
  }
}
