package dev.funes.aws;

import dev.funes.client.AccessRule;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.CreatedAccessKey;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/** The administrator of a cluster with security, and HTTP clients that trust its certificates. */
public record Secured(Admin admin, UrlConnectionHttpClient.Builder http) {
  public static Secured of(FunesCluster cluster) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    try (var pem = Files.newInputStream(cluster.caFile())) {
      store.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
    }
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    return new Secured(
        Admin.open(
            ClientConfig.builder()
                .servers(cluster.addresses())
                .tls(cluster.caFile())
                .certificate(cluster.certificateFile("admin"), cluster.keyFile("admin"))
                .requestTimeout(Duration.ofSeconds(90))
                .build()),
        UrlConnectionHttpClient.builder().tlsTrustManagersProvider(trust::getTrustManagers));
  }

  public CreatedAccessKey user(String name) {
    admin.security().createUser(name, "a long enough password");
    return admin.security().createAccessKey(name);
  }

  public void allow(
      String user, AccessRule.Operation operation, AccessRule.ResourceType type, String name) {
    admin.security().addRules(List.of(AccessRule.allow(user, operation, type, name)));
  }

  public void deny(String user, AccessRule.Operation operation, String topic) {
    admin
        .security()
        .addRules(List.of(AccessRule.deny(user, operation, AccessRule.ResourceType.TOPIC, topic)));
  }
}
