package io.balsa.raft.transport.netty.tls;

import io.balsa.raft.transport.netty.codec.Wire;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The contents that a PEM file had when it was read. All errors are {@link IOException}s that name
 * the file but never quote its contents, which may be secret.
 *
 * @param role the purpose of the file, for error messages
 * @param path its path
 * @param text its contents
 */
public record PemFile(String role, Path path, String text) {
  private static final Pattern BLOCK =
      Pattern.compile(
          "(?<!#\\h{0,8})-----BEGIN ([A-Z0-9 .#]+)-----((?:[^-]++|-\\b)*+)-----END \\1-----");

  /** One file may serve several purposes, and OpenSSL writes the parameters of a key before it. */
  private static final String KNOWN_LABELS = "CERTIFICATE|.*PRIVATE KEY|.* PARAMETERS";

  public static PemFile read(String role, Path path) throws IOException {
    try {
      // Without its zeros, the UTF-16 of Windows PowerShell is ASCII, also where it was appended.
      String text = Files.readString(path, StandardCharsets.ISO_8859_1).replace("\0", "");
      return new PemFile(role, path, text);
    } catch (NoSuchFileException e) {
      throw new IOException(role + " " + path + " does not exist", e);
    } catch (AccessDeniedException e) {
      throw new IOException(
          "no permission to read " + role + " " + path + ". Check its owner and its mode", e);
    } catch (IOException e) {
      throw new IOException("cannot read " + role + " " + path + ": " + Wire.rootMessage(e), e);
    }
  }

  /** Returns all blocks, and refuses a file in which a key or certificate would be overlooked. */
  private List<MatchResult> blocks() throws IOException {
    String rest = BLOCK.matcher(text).replaceAll("");
    if (rest.matches("(?s).*[\\x01-\\x08].*")) {
      throw invalid("has binary data, such as DER, PKCS #7, PKCS #12 or JKS; convert it to PEM");
    } else if (rest.contains("LS0tLS1CRUdJT")) {
      throw invalid("is PEM that is encoded in Base64 once more; decode it with base64 -d");
    } else if (rest.matches("(?s).*(--(BEGIN|END) |\\bMI[A-Za-z0-9+/]{60}).*")) {
      throw invalid("has a PEM block that is incomplete or commented out; repair or remove it");
    }
    List<MatchResult> blocks = BLOCK.matcher(text).results().toList();
    for (MatchResult block : blocks) {
      if (!block.group(1).matches(KNOWN_LABELS)) {
        throw invalid("has an unsupported block, " + block.group(1) + "; convert or remove it");
      }
    }
    return blocks;
  }

  /** Returns all certificates, at least one. */
  public List<X509Certificate> certificates() throws IOException {
    List<X509Certificate> certificates = new ArrayList<>();
    for (MatchResult block : blocks()) {
      if (block.group(1).equals("CERTIFICATE")) {
        certificates.add(certificate(bytes(block.group(2))));
      }
    }
    if (certificates.isEmpty()) {
      throw invalid("contains no certificate in PEM format");
    }
    return certificates;
  }

  private X509Certificate certificate(byte[] bytes) throws IOException {
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      ByteArrayInputStream in = new ByteArrayInputStream(bytes);
      X509Certificate certificate = (X509Certificate) factory.generateCertificate(in);
      if (in.available() > 0) {
        throw new CertificateException("its block continues after its end");
      }
      return certificate;
    } catch (CertificateException e) {
      throw new IOException(
          this + " contains a corrupt or unsupported certificate: " + e.getMessage(), e);
    }
  }

  /**
   * Returns the private key. The file must contain exactly one private key, with the algorithm of
   * the given public key.
   */
  public PrivateKey privateKey(PublicKey publicKey) throws IOException {
    List<MatchResult> keys =
        blocks().stream().filter(b -> b.group(1).endsWith("PRIVATE KEY")).toList();
    if (keys.size() != 1) {
      throw invalid(
          keys.isEmpty() ? "contains no private key in PEM format" : "contains two private keys");
    }
    boolean isEncrypted = keys.get(0).group(2).contains("ENCRYPTED"); // in the header Proc-Type
    String format = (isEncrypted ? "ENCRYPTED " : "") + keys.get(0).group(1);
    if (!format.matches("(RSA |EC )?PRIVATE KEY")) {
      throw invalid(
          "has the unsupported format "
              + format
              + "; convert it with openssl pkcs8 -topk8 -nocrypt");
    }
    byte[] bytes = bytes(keys.get(0).group(2));
    if (!format.equals("PRIVATE KEY")) {
      bytes = Pkcs8.wrap(bytes, publicKey);
    }
    String algorithm = publicKey.getAlgorithm();
    try {
      return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(bytes));
    } catch (GeneralSecurityException e) {
      throw new IOException(this + " is not an " + algorithm + " key, as the certificate needs", e);
    }
  }

  private byte[] bytes(String base64) throws IOException {
    try {
      return Base64.getMimeDecoder().decode(base64);
    } catch (IllegalArgumentException e) {
      throw new IOException(this + " is corrupt: invalid Base64", e);
    }
  }

  IOException invalid(String why) {
    return new IOException(this + " " + why);
  }

  /** Returns a text without the contents of the file, which may be secret. */
  @Override
  public String toString() {
    return role + " " + path;
  }
}
