package dev.funes.mqtt;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.server.testing.FunesCluster;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Opens raw clients to a node with security, and closes them after each test. */
final class TlsClients implements AfterEachCallback {
  private final FunesCluster cluster;
  private final List<RawClient> clients = new ArrayList<>();

  TlsClients(FunesCluster cluster) {
    this.cluster = cluster;
  }

  static Admin admin(FunesCluster cluster) {
    return Admin.open(
        ClientConfig.builder()
            .servers(cluster.addresses())
            .tls(cluster.caFile())
            .certificate(cluster.certificateFile("admin"), cluster.keyFile("admin"))
            .requestTimeout(RawClient.PATIENCE)
            .build());
  }

  @Override
  public void afterEach(ExtensionContext context) {
    clients.forEach(RawClient::close);
  }

  RawClient socket(SSLSocketFactory tls) throws IOException {
    URI uri = URI.create("tcp://" + cluster.address("mqtt", 1));
    clients.add(new RawClient(tls.createSocket(uri.getHost(), uri.getPort())));
    return clients.getLast();
  }

  SSLSocketFactory certificate(String user) throws IOException {
    return trusting(
        SslContextBuilder.forClient()
            .keyManager(cluster.certificateFile(user).toFile(), cluster.keyFile(user).toFile()));
  }

  SSLSocketFactory withoutCertificate() throws IOException {
    return trusting(SslContextBuilder.forClient());
  }

  private SSLSocketFactory trusting(SslContextBuilder builder) throws IOException {
    builder.sslProvider(SslProvider.JDK).trustManager(cluster.caFile().toFile());
    return ((JdkSslContext) builder.build()).context().getSocketFactory();
  }
}
