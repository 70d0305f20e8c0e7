package dev.funes.security.tls;

import dev.funes.security.PrincipalName;
import java.net.InetAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.util.IPAddress;

/**
 * How a certificate names its holder. A node has the subject alternative name {@code
 * URI:urn:funes:CLUSTER:node:ID}. Any other certificate names a user by its common name.
 */
public final class CertificateNames {
  private static final String URN = "urn:funes:";

  private CertificateNames() {}

  public static String nodeUri(String cluster, int nodeId) {
    return nodePrefix(cluster) + nodeId;
  }

  /** Returns empty if the certificate does not name a node of this cluster. */
  static OptionalInt nodeId(X509Certificate certificate, String cluster) {
    return nodeIds(certificate, cluster).findFirst();
  }

  /** Nodes that mount one secret share a certificate with all their ids. */
  static IntStream nodeIds(X509Certificate certificate, String cluster) {
    String prefix = nodePrefix(cluster);
    return uris(certificate).stream()
        .filter(uri -> uri.startsWith(prefix))
        .map(uri -> uri.substring(prefix.length()))
        .filter(id -> id.matches("[0-9]{1,10}") && Long.parseLong(id) <= Integer.MAX_VALUE)
        .mapToInt(Integer::parseInt);
  }

  /**
   * Returns empty unless the subject has exactly one common name, which is a valid user name. The
   * certificate of a node, of whichever cluster, names no user.
   */
  static Optional<String> user(X509Certificate certificate) {
    RDN[] names =
        X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded())
            .getRDNs(BCStyle.CN);
    if (uris(certificate).stream().noneMatch(uri -> uri.startsWith(URN))
        && names.length == 1
        && !names[0].isMultiValued()
        && names[0].getFirst().getValue() instanceof ASN1String name
        && PrincipalName.problem(name.getString()) == null) {
      return Optional.of(name.getString());
    }
    return Optional.empty();
  }

  /** Compares as a TLS client does: a wildcard stands for one label, and never for an address. */
  static boolean coversHost(X509Certificate certificate, String host) {
    if (IPAddress.isValid(host)) {
      return alternativeNames(certificate, GeneralName.iPAddress)
          .contains(InetAddress.ofLiteral(host).getHostAddress());
    }
    String name = host.replaceFirst("\\.$", "");
    String wildcard = name.replaceFirst("^[^.]+\\.", "*.");
    return alternativeNames(certificate, GeneralName.dNSName).stream()
        .anyMatch(each -> each.equalsIgnoreCase(name) || each.equalsIgnoreCase(wildcard));
  }

  /** Unlike in {@link #coversHost}, a wildcard matches nothing. */
  static boolean hasDnsName(X509Certificate certificate, String name) {
    return alternativeNames(certificate, GeneralName.dNSName).stream()
        .anyMatch(name::equalsIgnoreCase);
  }

  private static String nodePrefix(String cluster) {
    return URN + URLEncoder.encode(cluster, StandardCharsets.UTF_8) + ":node:";
  }

  private static List<String> uris(X509Certificate certificate) {
    return alternativeNames(certificate, GeneralName.uniformResourceIdentifier);
  }

  private static List<String> alternativeNames(X509Certificate certificate, int type) {
    Collection<List<?>> names;
    try {
      names = certificate.getSubjectAlternativeNames();
    } catch (CertificateParsingException e) {
      return List.of();
    }
    return names == null
        ? List.of()
        : names.stream()
            .filter(name -> name.getFirst().equals(type))
            .map(name -> String.valueOf(name.get(1)))
            .toList();
  }
}
