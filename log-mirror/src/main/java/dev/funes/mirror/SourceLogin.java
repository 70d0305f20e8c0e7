package dev.funes.mirror;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.security.oauthbearer.ClientJwtValidator;

/** The settings with which Kafka's clients connect to a source, and why they fail. Immutable. */
final class SourceLogin {
  /** Settings of librdkafka, which the Java client ignores, and their equivalents. */
  private static final Map<String, String> JAVA_SETTINGS =
      new TreeMap<>(
          Map.of(
              "sasl.username", "sasl.jaas.config",
              "sasl.mechanisms", "sasl.mechanism",
              "sasl.oauthbearer.client.id", "sasl.oauthbearer.client.credentials.client.id",
              "ssl.ca.location", "ssl.truststore.location",
              "ssl.certificate.location", "ssl.keystore.location"));

  private final Map<String, Object> settings = new HashMap<>();
  private final String protocol;
  private final PortProbe probe;

  SourceLogin(String address, Map<String, String> properties, Duration timeout) {
    settings.put("client.id", "funes-mirror");
    settings.put("metric.reporters", "");
    settings.put("enable.metrics.push", false);
    // The default validator needs jose4j, which only Kafka's brokers have (KAFKA-20184).
    settings.put("sasl.oauthbearer.jwt.validator.class", ClientJwtValidator.class.getName());
    if (!properties.containsKey("request.timeout.ms")) {
      int millis = Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE);
      settings.put("request.timeout.ms", millis);
      settings.put("default.api.timeout.ms", millis);
    }
    settings.putAll(properties);
    settings.put("bootstrap.servers", address);
    this.protocol =
        properties.getOrDefault("security.protocol", "PLAINTEXT").strip().toUpperCase(Locale.ROOT);
    this.probe = new PortProbe(address, timeout);
  }

  Map<String, Object> settings() {
    return Map.copyOf(settings);
  }

  /** Throws {@link IllegalArgumentException} if the address or a setting is invalid. */
  AdminClient openAdmin() {
    if (protocol.endsWith("PLAINTEXT")) {
      probe.requirePlaintextKafka();
    }
    try {
      return AdminClient.create(settings);
    } catch (KafkaException e) {
      throw invalid(e);
    }
  }

  /** Explains why a client could not be created. */
  IllegalArgumentException invalid(KafkaException failure) {
    String reason = MirrorException.reason(failure);
    String advice = "";
    if (lacksClass(failure)
        || reason.matches("(?s).*(could not be found|No LoginModule found).*")) {
      advice = "; add the jars of a login plugin with FUNES_MIRROR_CLASSPATH";
    } else if (reason.contains("org.apache.kafka.sasl.oauthbearer.allowed.")) {
      advice = "; set that property with -D in FUNES_JAVA_OPTS";
    } else if (reason.contains("'KafkaClient' entry")) {
      reason = "security.protocol " + protocol + " requires sasl.jaas.config";
    }
    return new IllegalArgumentException(
        "the address or the settings of the source are invalid: " + reason + advice + ignored(),
        failure);
  }

  /** Explains why the first request failed. */
  MirrorException explain(MirrorException failure) {
    boolean timedOut = failure.kind() == MirrorException.Kind.UNREACHABLE;
    List<String> mechanisms =
        timedOut && protocol.equals("PLAINTEXT") ? probe.saslMechanisms() : List.of();
    if (!mechanisms.isEmpty()) {
      return new MirrorException(
          MirrorException.Kind.DENIED,
          "the source requires a SASL login (%s); set security.protocol, sasl.mechanism and sasl.jaas.config in the file of --source-config"
              .formatted(String.join(", ", mechanisms)),
          failure);
    }
    String advice =
        timedOut
            ? "; check the address, the brokers' advertised addresses, and whether the port needs another security.protocol than %s in --source-config"
                .formatted(protocol)
            : "";
    return new MirrorException(
        failure.kind(),
        String.valueOf(failure.getMessage()).replaceFirst("\\.$", "") + advice + ignored(),
        failure.getCause());
  }

  private String ignored() {
    return JAVA_SETTINGS.entrySet().stream()
        .filter(
            each -> settings.containsKey(each.getKey()) && !settings.containsKey(each.getValue()))
        .map(each ->
            "; %s is a setting of librdkafka, so use %s".formatted(each.getKey(), each.getValue()))
        .collect(Collectors.joining());
  }

  private static boolean lacksClass(Throwable failure) {
    return failure instanceof ClassNotFoundException
        || (failure.getCause() != null && lacksClass(failure.getCause()));
  }
}
