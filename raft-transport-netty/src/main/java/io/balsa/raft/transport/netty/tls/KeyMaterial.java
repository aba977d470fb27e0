package io.balsa.raft.transport.netty.tls;

import io.balsa.raft.spi.Principal;
import io.balsa.raft.transport.netty.Tls;
import io.balsa.raft.transport.netty.codec.Wire;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;

/**
 * The keys of a {@link Tls} at one time, from its files or managers.
 *
 * @param own the certificate chain with its private key
 * @param trust checks the certificates of others
 * @param authorities the issuers that the trust manager accepted at that time
 */
record KeyMaterial(OwnKey own, X509TrustManager trust, Set<X509Certificate> authorities) {
  private static final List<String> KEY_TYPES = List.of("EC", "RSA");

  static KeyMaterial read(Tls tls) throws IOException {
    try {
      OwnKey own = tls.keyManagers() == null ? readKey(tls) : chooseKey(tls);
      checkBelongs(own, tls);
      X509TrustManager trust =
          first(
              X509TrustManager.class,
              tls.trustManagers() == null ? readAuthorities(tls) : tls.trustManagers().get());
      return new KeyMaterial(own, trust, Set.copyOf(List.of(trust.getAcceptedIssuers())));
    } catch (GeneralSecurityException e) {
      throw new IOException(
          "cannot use the key in %s with the authorities in %s: %s"
              .formatted(keySource(tls), trustSource(tls), Wire.rootMessage(e)),
          e);
    }
  }

  static Object chainSource(Tls tls) {
    return tls.keyManagers() == null ? tls.certificateChain() : keySource(tls);
  }

  private static Object keySource(Tls tls) {
    return tls.keyManagers() == null ? tls.privateKey() : "the key manager";
  }

  static Object trustSource(Tls tls) {
    return tls.trustManagers() == null ? tls.trustedAuthorities() : "the trust manager";
  }

  boolean hasSameCertificates(KeyMaterial other) {
    return own.chain.equals(other.own.chain) && authorities.equals(other.authorities);
  }

  private static <T> T first(Class<T> type, Object[] managers) throws IOException {
    return Stream.of(managers)
        .filter(type::isInstance)
        .map(type::cast)
        .findFirst()
        .orElseThrow(() -> new IOException("the managers contain no " + type.getSimpleName()));
  }

  /** A key store may also contain keys for other purposes, such as HTTPS. */
  private static OwnKey chooseKey(Tls tls) throws IOException {
    X509KeyManager manager = first(X509KeyManager.class, tls.keyManagers().get());
    List<OwnKey> keys = new ArrayList<>();
    Set<Principal> identities = new HashSet<>();
    List<String> refusals = new ArrayList<>();
    for (String type : KEY_TYPES) {
      String[] aliases = manager.getClientAliases(type, null);
      for (String alias : aliases == null ? new String[0] : aliases) {
        List<X509Certificate> chain = List.of(manager.getCertificateChain(alias));
        try {
          identities.add(Identities.of(chain.get(0), tls));
          keys.add(new OwnKey(chain, manager.getPrivateKey(alias)));
        } catch (CertificateException e) {
          refusals.add(e.getMessage());
        }
      }
    }
    if (identities.size() != 1) {
      throw new IOException(
          "the key manager must have EC or RSA keys for exactly one node or client, but has %s"
              .formatted(identities.isEmpty() ? "none: " + refusals : identities));
    }
    return Collections.max(keys, Comparator.comparing(key -> key.chain.get(0).getNotAfter()));
  }

  private static OwnKey readKey(Tls tls) throws IOException {
    PemFile file = PemFile.read("the certificate chain", tls.certificateChain());
    List<X509Certificate> chain = file.certificates();
    String algorithm = chain.get(0).getPublicKey().getAlgorithm();
    if (!KEY_TYPES.contains(algorithm)) {
      throw file.invalid("has an unsupported key type, " + algorithm + "; use EC or RSA");
    }
    for (int i = 1; i < chain.size(); i++) {
      if (!CertificateValidator.isSigned(chain.get(i - 1), chain.get(i))) {
        throw file.invalid(
            "is not a chain: certificate %d is not the issuer of certificate %d"
                .formatted(i + 1, i));
      }
    }
    PemFile key = PemFile.read("the private key", tls.privateKey());
    return new OwnKey(chain, key.privateKey(chain.get(0).getPublicKey()));
  }

  /** The key and the certificate may have been read during their replacement. */
  private static void checkBelongs(OwnKey own, Tls tls)
      throws GeneralSecurityException, IOException {
    String algorithm = own.key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA";
    byte[] sample = own.chain.get(0).getEncoded();
    Signature signer = Signature.getInstance(algorithm);
    signer.initSign(own.key);
    signer.update(sample);
    Signature verifier = Signature.getInstance(algorithm);
    verifier.initVerify(own.chain.get(0).getPublicKey());
    verifier.update(sample);
    byte[] signature = signer.sign();
    boolean belongs;
    try {
      belongs = verifier.verify(signature);
    } catch (SignatureException e) {
      belongs = false; // a key of another size
    }
    if (!belongs) {
      throw new IOException(
          "the private key in %s does not belong to the first certificate in %s"
              .formatted(keySource(tls), chainSource(tls)));
    }
  }

  private static Object[] readAuthorities(Tls tls) throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (X509Certificate authority :
        PemFile.read("the trusted authorities", tls.trustedAuthorities()).certificates()) {
      store.setCertificateEntry("authority-" + store.size(), authority);
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    return factory.getTrustManagers();
  }
}
