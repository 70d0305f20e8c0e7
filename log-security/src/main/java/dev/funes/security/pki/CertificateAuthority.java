package dev.funes.security.pki;

import dev.funes.security.PrincipalName;
import dev.funes.security.tls.CertificateNames;
import dev.funes.security.tls.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/** Issues certificates with ECDSA P-256 keys, which every TLS 1.3 client supports. */
public final class CertificateAuthority {
  /** Certificates start this early, so that a peer whose clock is behind accepts them. */
  private static final Duration CLOCK_SKEW = Duration.ofHours(1);

  private static final int SERIAL_BITS = 127;

  /** RFC 5280 limits a common name to this many characters. */
  private static final int COMMON_NAME_LENGTH_MAX = 64;

  private static final SecureRandom RANDOM = new SecureRandom();

  private final CertifiedKey own;

  private CertificateAuthority(CertifiedKey own) {
    this.own = own;
  }

  /** Creates a self-signed authority that cannot delegate to another. */
  public static CertificateAuthority create(Instant expiresAt) {
    try {
      KeyPair pair = newKeyPair();
      // The name is unique, so that two authorities can be trusted side by side.
      X500Name name = commonName("Funes CA %08x".formatted(RANDOM.nextInt()));
      X509v3CertificateBuilder builder =
          builder(name, name, pair.getPublic(), expiresAt)
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
              .addExtension(
                  Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      return new CertificateAuthority(
          new CertifiedKey(sign(builder, pair.getPrivate()), pair.getPrivate()));
    } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
      throw new IllegalStateException("cannot create a certificate authority", e);
    }
  }

  /** Reads an authority whose certificate is the first in its file. */
  public static CertificateAuthority read(Path certificateFile, Path keyFile) {
    return new CertificateAuthority(
        new CertifiedKey(Pem.certificates(certificateFile).getFirst(), Pem.privateKey(keyFile)));
  }

  /** The authority's own certificate and key. */
  public CertifiedKey own() {
    return own;
  }

  /**
   * Issues the certificate of a node.
   *
   * @param hosts the host names and IP addresses that clients connect to
   * @throws IllegalArgumentException if the authority's key does not belong to its certificate
   */
  public CertifiedKey issueNode(
      String cluster, int nodeId, Collection<String> hosts, Instant expiresAt) {
    List<GeneralName> names = new ArrayList<>();
    names.add(
        new GeneralName(
            GeneralName.uniformResourceIdentifier, CertificateNames.nodeUri(cluster, nodeId)));
    for (String host : hosts) {
      int type = IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName;
      names.add(new GeneralName(type, host));
    }
    return issue(
        "node-" + nodeId,
        names,
        expiresAt,
        KeyPurposeId.id_kp_serverAuth,
        KeyPurposeId.id_kp_clientAuth);
  }

  /**
   * Issues a client certificate.
   *
   * @throws IllegalArgumentException if the name is invalid, or the authority's key does not belong
   *     to its certificate
   */
  public CertifiedKey issueUser(String user, Instant expiresAt) {
    String problem = PrincipalName.problem(user);
    if (problem != null) {
      throw new IllegalArgumentException(problem);
    }
    if (user.length() > COMMON_NAME_LENGTH_MAX) {
      throw new IllegalArgumentException(
          "the user name in a certificate must have at most %d characters, but has %d"
              .formatted(COMMON_NAME_LENGTH_MAX, user.length()));
    }
    return issue(user, List.of(), expiresAt, KeyPurposeId.id_kp_clientAuth);
  }

  private CertifiedKey issue(
      String subject, List<GeneralName> names, Instant expiresAt, KeyPurposeId... purposes) {
    X509Certificate issuer = own.certificate();
    try {
      KeyPair pair = newKeyPair();
      X509v3CertificateBuilder builder =
          builder(
                  X500Name.getInstance(issuer.getSubjectX500Principal().getEncoded()),
                  commonName(subject),
                  pair.getPublic(),
                  expiresAt)
              .addExtension(
                  Extension.authorityKeyIdentifier,
                  false,
                  new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(issuer))
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
              .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
              .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
      if (!names.isEmpty()) {
        builder.addExtension(
            Extension.subjectAlternativeName,
            false,
            new GeneralNames(names.toArray(GeneralName[]::new)));
      }
      X509Certificate certificate = sign(builder, own.key());
      certificate.verify(issuer.getPublicKey());
      return new CertifiedKey(certificate, pair.getPrivate());
    } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
      throw new IllegalArgumentException(
          "the key of the certificate authority is not the RSA or EC key of its certificate", e);
    }
  }

  private static X509v3CertificateBuilder builder(
      X500Name issuer, X500Name subject, PublicKey key, Instant expiresAt)
      throws GeneralSecurityException, IOException {
    return new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(SERIAL_BITS, RANDOM).setBit(0),
            Date.from(Instant.now().minus(CLOCK_SKEW)),
            Date.from(expiresAt),
            subject,
            key)
        .addExtension(
            Extension.subjectKeyIdentifier,
            false,
            new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
  }

  private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
      throws GeneralSecurityException, OperatorCreationException {
    String algorithm = key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
    return new JcaX509CertificateConverter()
        .getCertificate(builder.build(new JcaContentSignerBuilder(algorithm).build(key)));
  }

  /** The value is passed as ASN.1, so that no character of it is read as an escape. */
  private static X500Name commonName(String name) {
    return new X500NameBuilder(BCStyle.INSTANCE)
        .addRDN(BCStyle.CN, new DERUTF8String(name))
        .build();
  }

  private static KeyPair newKeyPair() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }
}
