package dev.funes.cli.node;

import dev.funes.cli.node.DevListeners.ListenerOptions;
import dev.funes.server.dev.DevCluster;
import dev.funes.server.dev.DevSecurity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The message that {@code funes dev} prints once its cluster is ready. */
final class DevWelcome {
  private static final String LOGIN_LINE =
      "  funes user create admin --generate    # a password for the console\n";

  private final DevCluster cluster;
  private final List<ListenerOptions> listeners;
  private final @Nullable DevSecurity security;
  private final Map<String, String> environment;

  DevWelcome(
      DevCluster cluster,
      List<ListenerOptions> listeners,
      @Nullable DevSecurity security,
      Map<String, String> environment) {
    this.cluster = cluster;
    this.listeners = listeners;
    this.security = security;
    this.environment = environment;
  }

  /** For a secure cluster, this also writes the client settings that the text refers to. */
  String text(Path directory, boolean temporary) throws IOException {
    List<String> addresses = cluster.addresses();
    String export =
        security == null
            ? DevProfile.export(local(addresses.getFirst()), environment)
            : DevProfile.export(security, environment);
    List<String> kafka = addresses(DevListeners.KAFKA);
    List<String> http = addresses(DevListeners.HTTP);
    String securityLines = security == null ? "" : DevProfile.write(security, addresses, kafka);
    return """
    %d node%s up: %s
    %sdata directory: %s%s

    In another terminal:
      %sfunes topic create greetings --partitions 3
      echo hello | funes produce greetings
      funes consume greetings -e
      funes cluster describe
    %s
    Press Ctrl-C to stop the cluster.
    """
        .formatted(
            addresses.size(),
            addresses.size() == 1 ? " is" : "s are",
            String.join(", ", addresses),
            kafkaLine(kafka) + urlLines() + securityLines,
            directory,
            temporary ? " (deleted on exit; use --data DIR to keep the data)" : "",
            export.isEmpty() ? "" : export + "\n  ",
            security == null || http.isEmpty() ? "" : LOGIN_LINE);
  }

  private String kafkaLine(List<String> servers) {
    return servers.isEmpty()
        ? ""
        : "Kafka bootstrap servers: " + String.join(",", servers) + note(DevListeners.KAFKA) + "\n";
  }

  private String urlLines() {
    return urlLine("RabbitMQ clients", DevListeners.AMQP, "amqp", "amqps")
        + urlLine("SQS and SNS endpoint", DevListeners.AWS, "http", "https")
        + urlLine("MQTT clients", DevListeners.MQTT, "mqtt", "mqtts")
        + urlLine("STOMP clients", DevListeners.STOMP, "stomp", "stomp+ssl")
        + urlLine("Console and HTTP API", DevListeners.HTTP, "http", "https");
  }

  private String urlLine(String label, String listener, String scheme, String secureScheme) {
    List<String> servers = addresses(listener);
    return servers.isEmpty()
        ? ""
        : "%s: %s://%s%s\n"
            .formatted(
                label,
                security == null ? scheme : secureScheme,
                local(servers.getFirst()),
                note(listener));
  }

  /** Returns no address if the listener is disabled. */
  private List<String> addresses(String listener) {
    return listeners.stream().anyMatch(each -> each.name().equals(listener))
        ? cluster.addresses(listener)
        : List.of();
  }

  /** Explains why a listener is not on its default ports. */
  private String note(String listener) {
    return listeners.stream()
        .filter(each -> each.name().equals(listener) && each.port() == null)
        .filter(each -> !listensOn(listener, each.defaultPort()))
        .map(each -> " (the default ports from " + each.defaultPort() + " are in use)")
        .findFirst()
        .orElse("");
  }

  private boolean listensOn(String listener, int port) {
    return cluster.nodes().getFirst().config().listeners().stream()
        .anyMatch(address -> address.listener().equals(listener) && address.port() == port);
  }

  private static String local(String address) {
    return address.replaceFirst("^127\\.0\\.0\\.1:", "localhost:");
  }
}
