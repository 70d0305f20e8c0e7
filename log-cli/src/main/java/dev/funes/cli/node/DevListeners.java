package dev.funes.cli.node;

import dev.funes.server.dev.DevListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of {@code funes dev} for the optional listeners. */
final class DevListeners {
  static final String KAFKA = "kafka";
  static final String HTTP = "http";
  static final String AMQP = "amqp";
  static final String AWS = "aws";
  static final String MQTT = "mqtt";
  static final String STOMP = "stomp";

  private static final int KAFKA_PORT_DEFAULT = 9092;
  private static final int HTTP_PORT_DEFAULT = 7090;
  private static final int AMQP_PORT_DEFAULT = 5672;
  private static final int AWS_PORT_DEFAULT = 9324;
  private static final int MQTT_PORT_DEFAULT = 1883;
  private static final int STOMP_PORT_DEFAULT = 61613;

  private static final String ORIGIN_OPTION = "--allowed-origin";
  private static final String URL_OPTION = "--aws-allowed-url";
  private static final String ORIGINS = "allowed-origins";
  private static final String URLS = "allowed-urls";

  private static final String BEFORE_DEFAULT =
      " The other nodes use the following ports. 0 disables the listener. Default: ";
  private static final String AFTER_DEFAULT = ", or free ports if those are in use.";

  /**
   * The options of one optional listener.
   *
   * @param port null if the option is absent
   */
  record ListenerOptions(
      String name, int defaultPort, @Nullable Integer port, @Nullable Integer advertisedPort) {}

  @Option(
      names = "--kafka-port",
      paramLabel = "PORT",
      description =
          "Kafka port of the first node." + BEFORE_DEFAULT + KAFKA_PORT_DEFAULT + AFTER_DEFAULT)
  private @Nullable Integer kafkaPort;

  @Option(
      names = "--http-port",
      paramLabel = "PORT",
      description =
          "Port of the first node for the console, the HTTP API and the metrics."
              + BEFORE_DEFAULT
              + HTTP_PORT_DEFAULT
              + AFTER_DEFAULT)
  private @Nullable Integer httpPort;

  @Option(
      names = "--amqp-port",
      paramLabel = "PORT",
      description =
          "AMQP port of the first node, for RabbitMQ clients."
              + BEFORE_DEFAULT
              + AMQP_PORT_DEFAULT
              + AFTER_DEFAULT)
  private @Nullable Integer amqpPort;

  @Option(
      names = "--aws-port",
      paramLabel = "PORT",
      description =
          "Port of the first node for SQS and SNS clients."
              + BEFORE_DEFAULT
              + AWS_PORT_DEFAULT
              + AFTER_DEFAULT)
  private @Nullable Integer awsPort;

  @Option(
      names = "--mqtt-port",
      paramLabel = "PORT",
      description =
          "MQTT port of the first node, also for WebSocket."
              + BEFORE_DEFAULT
              + MQTT_PORT_DEFAULT
              + AFTER_DEFAULT)
  private @Nullable Integer mqttPort;

  @Option(
      names = "--stomp-port",
      paramLabel = "PORT",
      description =
          "STOMP port of the first node, also for WebSocket."
              + BEFORE_DEFAULT
              + STOMP_PORT_DEFAULT
              + AFTER_DEFAULT)
  private @Nullable Integer stompPort;

  @Option(
      names = "--kafka-advertised-port",
      paramLabel = "PORT",
      description = "Like --advertised-port, for Kafka clients. Default: --kafka-port.")
  private @Nullable Integer kafkaAdvertisedPort;

  @Option(
      names = "--http-advertised-port",
      paramLabel = "PORT",
      description = "Like --advertised-port, for HTTP clients. Default: --http-port.")
  private @Nullable Integer httpAdvertisedPort;

  @Option(
      names = ORIGIN_OPTION,
      paramLabel = "ORIGIN",
      description =
          "Let web pages of this origin, such as http://localhost:3000, use MQTT and STOMP over WebSocket. May be repeated.")
  private List<String> origins = new ArrayList<>();

  @Option(
      names = URL_OPTION,
      paramLabel = "URL",
      description = "Let SNS subscriptions call URLs under this prefix. May be repeated.")
  private List<String> urls = new ArrayList<>();

  Map<String, List<String>> settings(String listener) {
    return switch (listener) {
      case MQTT, STOMP -> Map.of(ORIGINS, origins);
      case AWS -> Map.of(URLS, urls, "options", List.of("accept-unenforced-attributes"));
      default -> Map.of();
    };
  }

  void validateSettings(CommandLine commandLine) {
    origins.forEach(each ->
        require(commandLine, ORIGIN_OPTION, DevListener.settingProblem(MQTT, ORIGINS, each)));
    urls.forEach(
        each -> require(commandLine, URL_OPTION, DevListener.settingProblem(AWS, URLS, each)));
  }

  private static void require(CommandLine commandLine, String option, @Nullable String problem) {
    if (problem != null) {
      throw new ParameterException(commandLine, option + " " + problem);
    }
  }

  List<ListenerOptions> enabled() {
    return Stream.of(
            new ListenerOptions(KAFKA, KAFKA_PORT_DEFAULT, kafkaPort, kafkaAdvertisedPort),
            new ListenerOptions(HTTP, HTTP_PORT_DEFAULT, httpPort, httpAdvertisedPort),
            new ListenerOptions(AMQP, AMQP_PORT_DEFAULT, amqpPort, null),
            new ListenerOptions(AWS, AWS_PORT_DEFAULT, awsPort, null),
            new ListenerOptions(MQTT, MQTT_PORT_DEFAULT, mqttPort, null),
            new ListenerOptions(STOMP, STOMP_PORT_DEFAULT, stompPort, null))
        .filter(listener -> !Objects.equals(listener.port(), 0))
        .toList();
  }
}
