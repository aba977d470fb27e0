package io.balsa.raft.transport.netty.certificates;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** A certificate authority for tests. */
public final class Authority {
  private static final byte[] ECDSA_WITH_SHA256 = Der.sequence(Der.oid(1, 2, 840, 10045, 4, 3, 2));
  private static final Duration DAY = Duration.ofDays(1);

  /**
   * A certificate and its key, as the text of PEM files.
   *
   * @param certificate the certificate
   * @param key the key
   */
  public record Issued(String certificate, String key) {
    /**
     * Writes both.
     *
     * @param dir where to
     * @param name the name of the files, to which .pem and .key are added
     * @throws IOException if that fails
     */
    public void writeTo(Path dir, String name) throws IOException {
      Files.writeString(dir.resolve(name + ".pem"), certificate);
      Files.writeString(dir.resolve(name + ".key"), key);
    }
  }

  private final AtomicLong serial = new AtomicLong(1);
  private final String name;
  private final KeyPair keys;
  private final String certificate;

  /**
   * Creates an authority with a new key.
   *
   * @param name its name; several authorities may share one
   */
  public Authority(String name) {
    this.name = name;
    this.keys = newKeys();
    Instant now = Instant.now();
    byte[] der = signed(name, keys, List.of(), true, now.minus(DAY), now.plus(DAY));
    this.certificate = pem("CERTIFICATE", der);
  }

  /**
   * Its own certificate.
   *
   * @return the text of a PEM file
   */
  public String certificate() {
    return certificate;
  }

  /**
   * Issues a certificate that is valid from yesterday for some months.
   *
   * @param uris the alternative names; one with the prefix {@code DNS:} is a DNS name
   * @return the certificate and its key
   */
  public Issued issue(String... uris) {
    Instant now = Instant.now();
    return issue(now.minus(DAY), now.plus(DAY.multipliedBy(100)), uris);
  }

  /**
   * Issues a certificate.
   *
   * @param from the start of its validity
   * @param until the end of its validity
   * @param uris the alternative names
   * @return the certificate and its key
   */
  public Issued issue(Instant from, Instant until, String... uris) {
    KeyPair subject = newKeys();
    byte[] der = signed("subject", subject, List.of(uris), false, from, until);
    return new Issued(
        pem("CERTIFICATE", der), pem("PRIVATE KEY", subject.getPrivate().getEncoded()));
  }

  /** Issues a certificate whose extended key usage is only serverAuth, or only clientAuth. */
  public Issued issueForOneSide(boolean isServer, String... uris) {
    byte[] purposes = Der.sequence(Der.oid(1, 3, 6, 1, 5, 5, 7, 3, isServer ? 1 : 2));
    byte[] usage = Der.sequence(Der.oid(2, 5, 29, 37), Der.octets(purposes));
    KeyPair subject = newKeys();
    Instant now = Instant.now();
    byte[] der =
        signed("subject", subject, List.of(uris), false, now.minus(DAY), now.plus(DAY), usage);
    return new Issued(
        pem("CERTIFICATE", der), pem("PRIVATE KEY", subject.getPrivate().getEncoded()));
  }

  /**
   * Issues the certificate of an intermediate authority.
   *
   * @param intermediate the other authority
   * @param until the end of its validity, which is a day after its start
   * @return the text of a PEM file
   */
  public String certify(Authority intermediate, Instant until) {
    return pem(
        "CERTIFICATE",
        signed(intermediate.name, intermediate.keys, List.of(), true, until.minus(DAY), until));
  }

  /**
   * Issues a certificate whose key has the older format of its algorithm, as cert-manager and
   * OpenSSL write it.
   *
   * @param algorithm RSA or EC
   * @param uris the alternative names
   * @return the certificate and its key
   */
  public Issued issueWithTraditionalKey(String algorithm, String... uris) {
    KeyPair subject = newKeys(algorithm, algorithm.equals("RSA") ? 2048 : 256);
    Instant now = Instant.now();
    byte[] der = signed("subject", subject, List.of(uris), false, now.minus(DAY), now.plus(DAY));
    byte[] key =
        subject.getPrivate() instanceof RSAPrivateCrtKey rsa
            ? pkcs1(rsa)
            : sec1((ECPrivateKey) subject.getPrivate(), subject.getPublic().getEncoded());
    return new Issued(pem("CERTIFICATE", der), pem(algorithm + " PRIVATE KEY", key));
  }

  private static byte[] pkcs1(RSAPrivateCrtKey key) {
    return Der.sequence(
        Der.integer(BigInteger.ZERO),
        Der.integer(key.getModulus()),
        Der.integer(key.getPublicExponent()),
        Der.integer(key.getPrivateExponent()),
        Der.integer(key.getPrimeP()),
        Der.integer(key.getPrimeQ()),
        Der.integer(key.getPrimeExponentP()),
        Der.integer(key.getPrimeExponentQ()),
        Der.integer(key.getCrtCoefficient()));
  }

  private static byte[] sec1(ECPrivateKey key, byte[] publicKey) {
    byte[] secret = new byte[33];
    byte[] value = key.getS().toByteArray();
    System.arraycopy(value, 0, secret, secret.length - value.length, value.length);
    byte[] point = Arrays.copyOfRange(publicKey, publicKey.length - 65, publicKey.length);
    return Der.sequence(
        Der.integer(BigInteger.ONE),
        Der.octets(Arrays.copyOfRange(secret, 1, secret.length)),
        Der.tagged(0xa0, Der.oid(1, 2, 840, 10045, 3, 1, 7)),
        Der.tagged(0xa1, Der.bits(point)));
  }

  private static KeyPair newKeys() {
    return newKeys("EC", 256);
  }

  private static KeyPair newKeys(String algorithm, int bits) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
      generator.initialize(bits);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private byte[] signed(
      String subject,
      KeyPair of,
      List<String> uris,
      boolean isAuthority,
      Instant from,
      Instant to,
      byte[]... moreExtensions) {
    List<byte[]> extensions = new ArrayList<>(List.of(moreExtensions));
    extensions.add(isAuthority ? authority() : alternatives(uris));
    byte[] body =
        Der.sequence(
            Der.tagged(0xa0, Der.integer(BigInteger.TWO)),
            Der.integer(BigInteger.valueOf(serial.getAndIncrement())),
            ECDSA_WITH_SHA256,
            distinguished(name),
            Der.sequence(Der.time(from), Der.time(to)),
            distinguished(subject),
            of.getPublic().getEncoded(),
            Der.tagged(0xa3, Der.sequence(extensions.toArray(byte[][]::new))));
    try {
      Signature signature = Signature.getInstance("SHA256withECDSA");
      signature.initSign(keys.getPrivate());
      signature.update(body);
      return Der.sequence(body, ECDSA_WITH_SHA256, Der.bits(signature.sign()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Returns a forged certificate that begins tomorrow. A check of its signature with its own key
   * throws an {@link ArithmeticException}; a huge key would take minutes instead.
   */
  public static String withHostileKey() {
    byte[] two = Der.integer(BigInteger.TWO);
    byte[] four = Der.integer(BigInteger.valueOf(4));
    byte[] dsa = Der.sequence(Der.oid(1, 2, 840, 10040, 4, 1), Der.sequence(four, four, two));
    byte[] dsaWithSha1 = Der.sequence(Der.oid(1, 2, 840, 10040, 4, 3));
    Instant begin = Instant.now().plus(DAY);
    byte[] body =
        Der.sequence(
            Der.tagged(0xa0, two),
            two,
            dsaWithSha1,
            distinguished("issuer"),
            Der.sequence(Der.time(begin), Der.time(begin.plus(DAY))),
            distinguished("stranger"),
            Der.sequence(dsa, Der.bits(two)),
            Der.tagged(0xa3, Der.sequence(authority())));
    return pem("CERTIFICATE", Der.sequence(body, dsaWithSha1, Der.bits(Der.sequence(two, two))));
  }

  private static byte[] distinguished(String commonName) {
    byte[] attribute = Der.sequence(Der.oid(2, 5, 4, 3), Der.text(commonName));
    return Der.sequence(Der.tagged(0x31, attribute));
  }

  private static byte[] authority() {
    byte[] constraints = Der.octets(Der.sequence(Der.yes()));
    return Der.sequence(Der.oid(2, 5, 29, 19), Der.yes(), constraints);
  }

  private static byte[] alternatives(List<String> uris) {
    List<byte[]> names = new ArrayList<>();
    for (String uri : uris) {
      byte[] text = uri.replaceFirst("^DNS:", "").getBytes(StandardCharsets.US_ASCII);
      names.add(Der.tagged(uri.startsWith("DNS:") ? 0x82 : 0x86, text));
    }
    byte[] all = Der.sequence(names.toArray(byte[][]::new));
    return uris.isEmpty() ? new byte[0] : Der.sequence(Der.oid(2, 5, 29, 17), Der.octets(all));
  }

  private static String pem(String label, byte[] der) {
    String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + base64 + "\n-----END " + label + "-----\n";
  }
}
