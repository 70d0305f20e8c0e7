package dev.funes.chaos.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.client.ClientConfig;
import io.grpc.CallCredentials;
import io.grpc.ChannelCredentials;
import io.grpc.CompositeChannelCredentials;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/** Access over TLS. Native clients send the user's password, and Kafka clients use SCRAM. */
public final class SecureAccess implements ClientAccess {
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  private final Path ca;
  private final String user;
  private final String password;
  private final UnaryOperator<ClientConfig.Builder> asAdmin;
  private final ChannelCredentials userChannel;
  private final ChannelCredentials nodeChannel;

  public SecureAccess(
      Path ca,
      String user,
      String password,
      UnaryOperator<ClientConfig.Builder> asAdmin,
      Path nodeCertificate,
      Path nodeKey)
      throws IOException {
    this.ca = ca;
    this.user = user;
    this.password = password;
    this.asAdmin = asAdmin;
    TlsChannelCredentials.Builder tls =
        TlsChannelCredentials.newBuilder().trustManager(ca.toFile());
    userChannel = CompositeChannelCredentials.create(tls.build(), new Basic());
    nodeChannel = tls.keyManager(nodeCertificate.toFile(), nodeKey.toFile()).build();
  }

  @Override
  public ClientConfig.Builder user() {
    return ClientConfig.builder().tls(ca).password(user, password);
  }

  @Override
  public ClientConfig.Builder admin() {
    return asAdmin.apply(ClientConfig.builder());
  }

  @Override
  public ChannelCredentials userChannel() {
    return userChannel;
  }

  @Override
  public ChannelCredentials nodeChannel() {
    return nodeChannel;
  }

  @Override
  public Map<String, Object> kafka() {
    String login =
        "%s required username=\"%s\" password=\"%s\";"
            .formatted(ScramLoginModule.class.getName(), user, password);
    return Map.of(
        CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, "SASL_SSL",
        SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG, "PEM",
        SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG, ca.toString(),
        SaslConfigs.SASL_MECHANISM, "SCRAM-SHA-256",
        SaslConfigs.SASL_JAAS_CONFIG, login);
  }

  /** Adds the password to each call. */
  private final class Basic extends CallCredentials {
    @Override
    public void applyRequestMetadata(RequestInfo info, Executor executor, MetadataApplier applier) {
      Metadata headers = new Metadata();
      headers.put(
          AUTHORIZATION,
          "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8)));
      applier.apply(headers);
    }
  }
}
