package io.balsa.raft.transport.netty;

import io.balsa.raft.internal.support.Secrets;
import io.balsa.raft.model.Unstable;
import io.balsa.raft.spi.Principal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of a node or client: its keys, the authorities that it trusts, and the name of
 * its cluster. Immutable.
 *
 * <p>Both ends of every connection present a certificate, which an {@link IdentityMapper} maps to a
 * node or client. The authorities of a process must also trust its own certificate.
 *
 * <p>The keys and the authorities come from PEM files, or from key and trust managers. The
 * transport reads them again every 10 s, and uses new keys for new connections. {@code
 * docs/operate/security.md} describes key rotation.
 */
public final class Tls {
  private final String clusterName;
  private final @Nullable Path certificateChain;
  private final @Nullable Path privateKey;
  private final @Nullable Path trustedAuthorities;
  private final @Nullable Supplier<KeyManager[]> keyManagers;
  private final @Nullable Supplier<TrustManager[]> trustManagers;
  private final IdentityMapper identities;
  private final Authorizer authorizer;

  private Tls(Builder builder) {
    this.clusterName = Objects.requireNonNull(builder.clusterName);
    this.certificateChain = builder.certificateChain;
    this.privateKey = builder.privateKey;
    this.trustedAuthorities = builder.trustedAuthorities;
    this.keyManagers = builder.keyManagers;
    this.trustManagers = builder.trustManagers;
    this.identities = builder.identities;
    this.authorizer = builder.authorizer;
  }

  /**
   * Returns a new builder without any settings.
   *
   * @return a new builder
   */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * Returns the name of the cluster, which is part of each {@link Principal}.
   *
   * @return the name
   */
  @Unstable
  public String clusterName() {
    return clusterName;
  }

  /**
   * Returns the PEM file with this process's certificate and its intermediate certificates.
   *
   * @return the file, or null if {@link #keyManagers()} supplies the certificate
   */
  @Unstable
  public @Nullable Path certificateChain() {
    return certificateChain;
  }

  /**
   * Returns the PEM file with the private key of the certificate.
   *
   * @return the file, or null if {@link #keyManagers()} supplies the key
   */
  @Unstable
  public @Nullable Path privateKey() {
    return privateKey;
  }

  /**
   * Returns the PEM file with the trusted certificate authorities.
   *
   * @return the file, or null if {@link #trustManagers()} decides whom to trust
   */
  @Unstable
  public @Nullable Path trustedAuthorities() {
    return trustedAuthorities;
  }

  /**
   * Returns the source of this process's key and certificate; see {@link
   * Builder#keyManagers(Supplier)}.
   *
   * @return the source, or null if they come from PEM files
   */
  @Unstable
  public @Nullable Supplier<KeyManager[]> keyManagers() {
    return keyManagers;
  }

  /**
   * Returns the source of the trust manager; see {@link Builder#trustManagers(Supplier)}.
   *
   * @return the source, or null if the authorities come from a PEM file
   */
  @Unstable
  public @Nullable Supplier<TrustManager[]> trustManagers() {
    return trustManagers;
  }

  /**
   * Returns the function that maps certificates to nodes and clients.
   *
   * @return the function, by default {@link IdentityMapper#RAFT_URI}
   */
  @Unstable
  public IdentityMapper identities() {
    return identities;
  }

  /**
   * Returns the authorizer, which permits or refuses the actions of nodes and clients.
   *
   * @return the authorizer, by default {@link Authorizer#DEFAULT}
   */
  @Unstable
  public Authorizer authorizer() {
    return authorizer;
  }

  @Override
  public String toString() {
    return "TLS for cluster %s with the certificate in %s"
        .formatted(clusterName, keyManagers == null ? certificateChain : "the key manager");
  }

  /** Collects the TLS settings. The cluster name, the keys and the authorities are required. */
  public static final class Builder {
    private @Nullable String clusterName;
    private @Nullable Path certificateChain;
    private @Nullable Path privateKey;
    private @Nullable Path trustedAuthorities;
    private @Nullable Supplier<KeyManager[]> keyManagers;
    private @Nullable Supplier<TrustManager[]> trustManagers;
    private IdentityMapper identities = IdentityMapper.RAFT_URI;
    private Authorizer authorizer = Authorizer.DEFAULT;

    private Builder() {}

    /**
     * Sets the name of the cluster, which is part of each {@link Principal}. With {@link
     * IdentityMapper#RAFT_URI}, it must match the name in the certificates.
     *
     * @param name 1 to 64 characters, each a letter, a digit, {@code .}, {@code _} or {@code -}
     * @return this builder
     * @throws IllegalArgumentException if the name is invalid
     */
    public Builder clusterName(String name) {
      if (!name.matches("[A-Za-z0-9._-]{1,64}")) {
        throw new IllegalArgumentException(
            "cluster name must have 1 to 64 letters, digits, '.', '_' or '-': \"" + name + "\"");
      }
      clusterName = name;
      return this;
    }

    /**
     * Sets the file with the certificate of this node or client. Intermediate certificates follow
     * in the same file, each after the certificate that it has issued.
     *
     * @param file a PEM file
     * @return this builder
     * @throws IllegalArgumentException if the path looks like the contents of a PEM file
     */
    public Builder certificateChain(Path file) {
      certificateChain = checkIsPath("certificateChain", file);
      return this;
    }

    /**
     * Sets the private key of the certificate: RSA or EC, not encrypted, in PKCS #8, PKCS #1 or SEC
     * 1.
     *
     * @param file a PEM file, readable by this process only
     * @return this builder
     * @throws IllegalArgumentException if the path looks like the contents of a PEM file
     */
    public Builder privateKey(Path file) {
      privateKey = checkIsPath("privateKey", file);
      return this;
    }

    /**
     * Sets the trusted certificate authorities. Each of them can create nodes of this cluster, by
     * issuing a certificate with the name of a node.
     *
     * @param file a PEM file
     * @return this builder
     * @throws IllegalArgumentException if the path looks like the contents of a PEM file
     */
    public Builder trustedAuthorities(Path file) {
      trustedAuthorities = checkIsPath("trustedAuthorities", file);
      return this;
    }

    /**
     * Sets the source of this process's key and certificate, instead of {@link #certificateChain}
     * and {@link #privateKey}. The transport uses the RSA or EC key whose certificate maps to an
     * identity. Several such certificates must have the same identity; the one that expires last is
     * used.
     *
     * @param managers for example {@code keyManagerFactory::getKeyManagers}. Called when a
     *     transport or client is opened, and then every 10 s on a background thread. The first
     *     {@link javax.net.ssl.X509KeyManager} is used
     * @return this builder
     */
    public Builder keyManagers(Supplier<KeyManager[]> managers) {
      keyManagers = Objects.requireNonNull(managers, "managers");
      return this;
    }

    /**
     * Sets the source of the trust manager, instead of {@link #trustedAuthorities}. The transport
     * calls its checks without a socket or engine. If the manager drops an accepted issuer, the
     * transport also checks all open connections, on the thread of the node.
     *
     * @param managers for example {@code trustManagerFactory::getTrustManagers}. Called as for
     *     {@link #keyManagers}. The first {@link javax.net.ssl.X509TrustManager} is used
     * @return this builder
     */
    public Builder trustManagers(Supplier<TrustManager[]> managers) {
      trustManagers = Objects.requireNonNull(managers, "managers");
      return this;
    }

    /**
     * Sets the function from certificates to nodes and clients. The default is {@link
     * IdentityMapper#RAFT_URI}.
     *
     * @param mapper the function, for example {@link IdentityMapper#dnsNames}
     * @return this builder
     */
    public Builder identities(IdentityMapper mapper) {
      identities = Objects.requireNonNull(mapper, "mapper");
      return this;
    }

    /**
     * Sets the authorizer, which permits or refuses the actions of nodes and clients. The default
     * authorizer is {@link Authorizer#DEFAULT}.
     *
     * @param rules the authorizer
     * @return this builder
     */
    public Builder authorizer(Authorizer rules) {
      authorizer = Objects.requireNonNull(rules, "rules");
      return this;
    }

    /**
     * Returns the settings. The transport or client reads the keys when it is opened.
     *
     * @return the settings
     * @throws IllegalArgumentException if a required setting is missing, or if both files and
     *     managers are set for the same purpose
     */
    public Tls build() {
      List<String> missing = new ArrayList<>();
      addIfNull(clusterName, "clusterName", missing);
      if (keyManagers == null) {
        addIfNull(certificateChain, "certificateChain", missing);
        addIfNull(privateKey, "privateKey", missing);
      } else if (certificateChain != null || privateKey != null) {
        throw new IllegalArgumentException("set keyManagers or the key files, but not both");
      }
      if (trustManagers == null) {
        addIfNull(trustedAuthorities, "trustedAuthorities", missing);
      } else if (trustedAuthorities != null) {
        throw new IllegalArgumentException("set trustManagers or trustedAuthorities, but not both");
      }
      if (!missing.isEmpty()) {
        throw new IllegalArgumentException("missing TLS settings: " + missing);
      }
      return new Tls(this);
    }

    private static Path checkIsPath(String name, Path file) {
      Secrets.checkIsPath(name, Objects.requireNonNull(file, "file").toString());
      return file;
    }

    private static void addIfNull(@Nullable Object value, String name, List<String> missing) {
      if (value == null) {
        missing.add(name);
      }
    }
  }
}
