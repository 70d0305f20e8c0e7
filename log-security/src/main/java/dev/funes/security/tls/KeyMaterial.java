package dev.funes.security.tls;

import static dev.funes.security.tls.Authorities.AUTH_TYPE;

import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.X509TrustManager;

/** One validated reading of a node's TLS files. */
record KeyMaterial(
    String cluster,
    Identity identity,
    X509TrustManager nodeAuthorities,
    X509TrustManager clientAuthorities) {

  /** Throws {@link TlsFileException} unless the other nodes would accept the result. */
  static KeyMaterial read(TlsSettings settings) {
    List<X509Certificate> authorities = Pem.certificates(settings.ca());
    List<X509Certificate> forClients = new ArrayList<>(authorities);
    if (settings.clientCa() != null) {
      forClients.addAll(Pem.certificates(settings.clientCa()));
    }
    KeyMaterial material =
        new KeyMaterial(
            settings.cluster(),
            Identity.read(settings.certificate(), settings.key(), authorities),
            Authorities.trusting(authorities),
            Authorities.trusting(forClients));
    material.validate(settings);
    return material;
  }

  /** Returns the id of the node that a peer's chain proves. */
  int verifyNode(X509Certificate[] peer) throws CertificateException {
    nodeAuthorities.checkClientTrusted(peer, AUTH_TYPE);
    return CertificateNames.nodeId(peer[0], cluster)
        .orElseThrow(
            () -> new CertificateException("the certificate names no node of cluster " + cluster));
  }

  void verifyClient(X509Certificate[] peer) throws CertificateException {
    clientAuthorities.checkClientTrusted(peer, AUTH_TYPE);
  }

  private void validate(TlsSettings settings) {
    Path file = settings.certificate();
    if (CertificateNames.nodeIds(identity.certificate(), cluster)
        .noneMatch(id -> id == settings.nodeId())) {
      throw new TlsFileException(
          file,
          "is not the certificate of this node: it lacks the subject alternative name URI:"
              + CertificateNames.nodeUri(cluster, settings.nodeId()));
    }
    identity.validate(file, settings.key());
    X509Certificate[] own = identity.chainArray();
    try {
      nodeAuthorities.checkClientTrusted(own, AUTH_TYPE);
      nodeAuthorities.checkServerTrusted(own, AUTH_TYPE);
    } catch (CertificateException e) {
      throw new TlsFileException(
          file,
          "is not a server and client certificate from an authority in %s: %s"
              .formatted(settings.ca(), e.getMessage()));
    }
  }
}
