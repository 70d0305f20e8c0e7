package dev.funes.cli;

import dev.funes.security.pki.CertifiedKey;
import dev.funes.security.tls.Authorities;
import dev.funes.security.tls.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;
import org.jspecify.annotations.Nullable;

/** A root and an intermediate authority that issue ordinary RSA server certificates. */
final class CompanyAuthority {
  private final CertifiedKey root;
  private final CertifiedKey intermediate;
  private final KeyPair serverKeys = newKeys("RSA", 2048);

  CompanyAuthority() throws Exception {
    Extension isAuthority =
        Extension.create(Extension.basicConstraints, true, new BasicConstraints(true));
    root = sign("root", newKeys("EC", 256), null, 900, isAuthority);
    intermediate = sign("intermediate", newKeys("EC", 256), root, 900, isAuthority);
  }

  Path writeRoot(Path directory) throws IOException {
    return Files.writeString(directory.resolve("company.pem"), Pem.encode(root.certificate()));
  }

  CertifiedKey issue(int days, String... hosts) throws Exception {
    GeneralName[] names =
        Stream.of(hosts)
            .map(host ->
                new GeneralName(
                    IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host))
            .toArray(GeneralName[]::new);
    return sign(
        "server",
        serverKeys,
        intermediate,
        days,
        Extension.create(Extension.subjectAlternativeName, false, new GeneralNames(names)),
        Extension.create(
            Extension.extendedKeyUsage,
            false,
            new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth)));
  }

  /** Writes {@code server.pem}, with the intermediate certificate, and {@code server.key}. */
  void install(CertifiedKey server, Path directory) throws IOException {
    Path file = directory.resolve("server.pem");
    server.write(file, directory.resolve("server.key"));
    Files.writeString(file, Files.readString(file) + Pem.encode(intermediate.certificate()));
  }

  /** Trusts only the root. */
  SSLContext clientContext() throws GeneralSecurityException {
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, new TrustManager[] {Authorities.trusting(List.of(root.certificate()))}, null);
    return tls;
  }

  SSLContext serverContext() throws Exception {
    CertifiedKey server = issue(1, "127.0.0.1");
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry(
        "server",
        server.key(),
        new char[0],
        new X509Certificate[] {server.certificate(), intermediate.certificate()});
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, new char[0]);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), null, null);
    return tls;
  }

  private static CertifiedKey sign(
      String name, KeyPair keys, @Nullable CertifiedKey issuer, int days, Extension... extensions)
      throws Exception {
    X500Principal subject = new X500Principal("CN=" + name);
    var builder =
        new JcaX509v3CertificateBuilder(
            issuer == null ? subject : issuer.certificate().getSubjectX500Principal(),
            BigInteger.valueOf(System.nanoTime()).abs(),
            Date.from(Instant.EPOCH),
            Date.from(Instant.now().plus(Duration.ofDays(days))),
            subject,
            keys.getPublic());
    for (Extension extension : extensions) {
      builder.addExtension(extension);
    }
    var signer =
        new JcaContentSignerBuilder("SHA256withECDSA")
            .build(issuer == null ? keys.getPrivate() : issuer.key());
    return new CertifiedKey(
        new JcaX509CertificateConverter().getCertificate(builder.build(signer)), keys.getPrivate());
  }

  private static KeyPair newKeys(String algorithm, int bits) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(bits);
    return generator.generateKeyPair();
  }
}
