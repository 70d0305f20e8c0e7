package dev.funes.server.dev;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.security.pki.CertificateAuthority;
import dev.funes.security.pki.CertifiedKey;
import dev.funes.security.tls.TlsFileException;
import dev.funes.security.tls.TlsMode;
import dev.funes.security.tls.TlsSettings;
import dev.funes.security.token.IssuerSettings;
import dev.funes.server.EmbeddedNodes;
import dev.funes.server.SecurityConfig;
import dev.funes.server.StartException;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The certificates of a secure {@link DevCluster}, kept in one directory. An existing authority is
 * reused, so clients keep trusting a cluster that restarts. Every other certificate is issued again
 * when this object is first asked for it. Thread-safe.
 */
public final class DevSecurity {
  /** The only super-user. */
  public static final String ADMIN = "admin";

  private static final Duration AUTHORITY_VALIDITY = Duration.ofDays(3_650);
  private static final Duration VALIDITY = Duration.ofDays(365);

  private final Path directory;
  private final TlsMode mode;
  private final List<IssuerSettings> issuers;
  private final CertificateAuthority authority;
  private final Set<String> issued = new HashSet<>();

  private DevSecurity(Path directory, TlsMode mode, List<IssuerSettings> issuers) {
    this.directory = directory.toAbsolutePath();
    this.mode = mode;
    this.issuers = issuers;
    this.authority = authority(this.directory);
  }

  /**
   * Creates the directory and a certificate authority in it, unless they exist.
   *
   * @param issuers empty if the cluster accepts no tokens
   * @throws StartException if the directory or its authority cannot be used
   */
  public static DevSecurity in(Path directory, TlsMode mode, List<IssuerSettings> issuers) {
    return new DevSecurity(directory, mode, issuers);
  }

  /** Returns the certificate of the authority, which clients must trust. */
  public Path caFile() {
    return directory.resolve("ca.pem");
  }

  /** Returns the client certificate of a user. */
  public Path certificateFile(String user) {
    return directory.resolve(issueUser(user) + ".pem");
  }

  /** Returns the private key that belongs to {@link #certificateFile}. */
  public Path keyFile(String user) {
    return directory.resolve(issueUser(user) + ".key");
  }

  /** Returns the settings of a node whose certificate is valid for loopback and the given hosts. */
  SecurityConfig node(String cluster, NodeEndpoint node, List<String> hosts, Path data) {
    int id = node.id().value();
    Set<String> names = new LinkedHashSet<>(List.of(node.host(), "localhost", "127.0.0.1", "::1"));
    names.addAll(hosts);
    String name = issue("node-" + id, () -> authority.issueNode(cluster, id, names, expiry()));
    Path certificate = directory.resolve(name + ".pem");
    Path key = directory.resolve(name + ".key");
    return new SecurityConfig(
        new TlsSettings(cluster, id, caFile(), null, certificate, key, mode, false),
        Set.of(ADMIN),
        EmbeddedNodes.defaultAuditLog(data),
        issuers);
  }

  private String issueUser(String user) {
    return issue(
        "user-" + URLEncoder.encode(user, StandardCharsets.UTF_8),
        () -> authority.issueUser(user, expiry()));
  }

  private synchronized String issue(String name, Supplier<CertifiedKey> certificate) {
    if (!issued.contains(name)) {
      try {
        certificate.get().write(directory.resolve(name + ".pem"), directory.resolve(name + ".key"));
      } catch (IOException e) {
        throw unwritable(directory, e);
      }
      issued.add(name);
    }
    return name;
  }

  private static CertificateAuthority authority(Path directory) {
    Path certificate = directory.resolve("ca.pem");
    Path key = directory.resolve("ca.key");
    try {
      if (Files.exists(certificate)) {
        return CertificateAuthority.read(certificate, key);
      }
      Files.createDirectories(directory);
      CertificateAuthority created =
          CertificateAuthority.create(Instant.now().plus(AUTHORITY_VALIDITY));
      created.own().write(certificate, key);
      return created;
    } catch (TlsFileException e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      throw unwritable(directory, e);
    }
  }

  private static StartException unwritable(Path directory, IOException cause) {
    return new StartException("cannot write certificates to " + directory + ": " + cause, cause);
  }

  private static Instant expiry() {
    return Instant.now().plus(VALIDITY);
  }
}
