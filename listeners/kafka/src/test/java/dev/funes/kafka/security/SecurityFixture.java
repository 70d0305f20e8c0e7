package dev.funes.kafka.security;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.proto.v1.SecurityServiceGrpc;
import dev.funes.proto.v1.SecurityServiceGrpc.SecurityServiceBlockingStub;
import dev.funes.server.testing.FunesCluster;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Native and Kafka clients of a cluster with security. They use certificates unless noted. */
record SecurityFixture(FunesCluster cluster) {
  static final Duration PATIENCE = Duration.ofSeconds(90);

  static ConditionFactory eventually() {
    return Awaitility.await()
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(10))
        .pollInSameThread();
  }

  /** A configuration without credentials. */
  ClientConfig.Builder tls() {
    return ClientConfig.builder()
        .servers(cluster.addresses())
        .tls(cluster.caFile())
        .requestTimeout(PATIENCE);
  }

  ClientConfig.Builder config(String user) {
    return tls().certificate(cluster.certificateFile(user), cluster.keyFile(user));
  }

  Admin admin() {
    return Admin.open(config("admin").build());
  }

  /** Calls the gRPC service directly, with the administrator's certificate. */
  void security(Function<SecurityServiceBlockingStub, ?> call) throws IOException {
    ManagedChannel channel =
        Grpc.newChannelBuilder(
                cluster.address(1),
                TlsChannelCredentials.newBuilder()
                    .trustManager(cluster.caFile().toFile())
                    .keyManager(
                        cluster.certificateFile("admin").toFile(),
                        cluster.keyFile("admin").toFile())
                    .build())
            .build();
    try {
      var _ = call.apply(SecurityServiceGrpc.newBlockingStub(channel));
    } finally {
      channel.shutdownNow();
    }
  }

  Map<String, Object> kafka(String user) {
    Map<String, Object> settings = kafkaTls("SSL");
    try {
      settings.put("ssl.keystore.type", "PEM");
      settings.put("ssl.keystore.key", Files.readString(cluster.keyFile(user)));
      settings.put(
          "ssl.keystore.certificate.chain", Files.readString(cluster.certificateFile(user)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return settings;
  }

  /** Settings that log in with a password, by PLAIN or SCRAM. */
  Map<String, Object> kafka(String mechanism, String user, String password) {
    String module = mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
    Map<String, Object> settings = kafkaTls("SASL_SSL");
    settings.put("sasl.mechanism", mechanism);
    settings.put(
        "sasl.jaas.config",
        "org.apache.kafka.common.security.%s required username=\"%s\" password=\"%s\";"
            .formatted(module, user, password));
    return settings;
  }

  Map<String, Object> kafkaTls(String protocol) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("bootstrap.servers", cluster.addresses("kafka"));
    settings.put("security.protocol", protocol);
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.location", cluster.caFile().toString());
    return settings;
  }

  org.apache.kafka.clients.admin.Admin kafkaAdmin(String user) {
    return org.apache.kafka.clients.admin.Admin.create(kafka(user));
  }

  KafkaProducer<byte[], byte[]> kafkaProducer(String user) {
    return new KafkaProducer<>(kafka(user), new ByteArraySerializer(), new ByteArraySerializer());
  }
}
