package dev.funes.kafka.sasl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's Java client works with a certificate and with every SASL mechanism. */
@Tag("slow")
final class SecureClientsTest {
  private static final TokenIssuer ISSUER = new TokenIssuer();

  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(1)
          .withListener("kafka")
          .withInitialRebalanceDelayMillis(0)
          .withTokens(ISSUER.settings());

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @Test
  void aCertificateIdentifiesAClientWithoutSasl() throws Exception {
    Map<String, Object> config = tls("SSL");
    config.put("ssl.keystore.type", "PEM");
    config.put("ssl.keystore.key", Files.readString(CLUSTER.keyFile("admin")));
    config.put(
        "ssl.keystore.certificate.chain", Files.readString(CLUSTER.certificateFile("admin")));

    roundTrip(config, "certificate");
  }

  @Test
  void aTokenIdentifiesAClient() throws Exception {
    roundTrip(token(3_600), "token");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"})
  void aPasswordIdentifiesAClientAndAWrongOneIsFinal(String mechanism) throws Exception {
    Users.setPassword(CLUSTER, "admin", "the password");

    roundTrip(password(mechanism, "the password"), mechanism);
    assertThatThrownBy(() -> createTopic(password(mechanism, "a guess"), "never"))
        .cause()
        .isInstanceOf(SaslAuthenticationException.class)
        .hasMessage("Authentication failed: the user name or password is wrong");
  }

  @Test
  void aProducerRenewsItsTokenAcrossAKeyRotationWithoutAFailure() throws Exception {
    Map<String, Object> config = token(10);
    createTopic(config, "renewal");
    AtomicLong sent = new AtomicLong();
    try (var producer = producer(config)) {
      Runnable send =
          () ->
              assertThat(producer.send(new ProducerRecord<>("renewal", "value")))
                  .succeedsWithin(PATIENCE)
                  .extracting(RecordMetadata::offset)
                  .isEqualTo(sent.getAndIncrement());
      send.run();
      ISSUER.addKey();
      await()
          .atMost(PATIENCE)
          .pollInSameThread()
          .pollInterval(Duration.ofMillis(5))
          .until(() -> {
            send.run();
            return total(producer, "successful-reauthentication-total") >= 3;
          });
      ISSUER.removeOlderKeys();
      send.run();

      assertThat(total(producer, "failed-reauthentication-total")).isZero();
      assertThat(total(producer, "failed-authentication-total")).isZero();
    }
  }

  private static double total(KafkaProducer<?, ?> producer, String metric) {
    return producer.metrics().values().stream()
        .filter(each -> each.metricName().name().equals(metric))
        .map(each -> (Double) each.metricValue())
        .findFirst()
        .orElseThrow();
  }

  private static Map<String, Object> password(String mechanism, String password)
      throws IOException {
    Class<?> module = mechanism.equals("PLAIN") ? PlainLoginModule.class : ScramLoginModule.class;
    return sasl(mechanism, module, "username=admin password=\"" + password + "\"");
  }

  private static void roundTrip(Map<String, Object> config, String topic) throws Exception {
    createTopic(config, topic);
    // The value spans several TLS records. In plaintext it would be sent from the segment file.
    String value = "x".repeat(300_000);
    try (var producer = producer(config)) {
      producer.send(new ProducerRecord<>(topic, value)).get();
    }
    config.putAll(Map.of("group.id", topic, "auto.offset.reset", "earliest"));
    List<String> values = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      await()
          .atMost(PATIENCE)
          .pollInSameThread()
          .until(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            return !values.isEmpty();
          });
    }
    assertThat(values).containsExactly(value);
  }

  private static void createTopic(Map<String, Object> config, String topic) throws Exception {
    try (Admin admin = Admin.create(config)) {
      admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    }
  }

  private static KafkaProducer<String, String> producer(Map<String, Object> config) {
    return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
  }

  private static Map<String, Object> tls(String protocol) throws IOException {
    return new HashMap<>(
        Map.of(
            "bootstrap.servers",
            CLUSTER.addresses("kafka"),
            "security.protocol",
            protocol,
            "ssl.truststore.type",
            "PEM",
            "ssl.truststore.certificates",
            Files.readString(CLUSTER.caFile())));
  }

  private static Map<String, Object> sasl(String mechanism, Class<?> module, String options)
      throws IOException {
    Map<String, Object> config = tls("SASL_SSL");
    config.put("sasl.mechanism", mechanism);
    config.put("sasl.jaas.config", "%s required %s;".formatted(module.getName(), options));
    return config;
  }

  private static Map<String, Object> token(int seconds) throws IOException {
    var config = sasl("OAUTHBEARER", OAuthBearerLoginModule.class, "seconds=\"" + seconds + "\"");
    config.put("sasl.login.callback.handler.class", AdminTokens.class);
    config.put("sasl.login.refresh.window.factor", 0.5);
    config.put("sasl.login.refresh.window.jitter", 0.0);
    config.put("sasl.login.refresh.min.period.seconds", "0");
    config.put("sasl.login.refresh.buffer.seconds", "0");
    return config;
  }

  /** Gives the client a new token of the super-user whenever it asks. */
  public static final class AdminTokens implements AuthenticateCallbackHandler {
    private long seconds;

    @Override
    public void configure(Map<String, ?> config, String name, List<AppConfigurationEntry> jaas) {
      seconds = Long.parseLong(String.valueOf(jaas.getFirst().getOptions().get("seconds")));
    }

    @Override
    public void handle(Callback[] callbacks) {
      if (callbacks[0] instanceof OAuthBearerTokenCallback callback) {
        Instant now = Instant.now();
        Instant expiry = now.plusSeconds(seconds).truncatedTo(ChronoUnit.SECONDS);
        callback.token(
            new BasicOAuthBearerToken(
                ISSUER.token("admin", expiry),
                Set.of(),
                expiry.toEpochMilli(),
                "admin",
                now.toEpochMilli()));
      }
    }

    @Override
    public void close() {}
  }
}
