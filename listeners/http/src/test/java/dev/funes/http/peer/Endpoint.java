package dev.funes.http.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.rabbitmq.client.ConnectionFactory;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;

/** The AMQP and management addresses of a broker that accepts the user guest. */
record Endpoint(String amqp, String management) {
  static final Duration PATIENCE = Duration.ofSeconds(60);
  static final ObjectMapper JSON = new ObjectMapper();

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final String LOGIN =
      "Basic " + Base64.getEncoder().encodeToString("guest:guest".getBytes(UTF_8));

  /** The RabbitMQ node of {@code -Damqp.peer} and {@code -Dmanagement.peer}. */
  static Endpoint peer() {
    return new Endpoint(System.getProperty("amqp.peer"), System.getProperty("management.peer"));
  }

  static Endpoint of(FunesCluster cluster) {
    return new Endpoint(cluster.address("amqp", 1), cluster.address("http", 1));
  }

  ConnectionFactory factory(String virtualHost) {
    ConnectionFactory factory = new ConnectionFactory();
    factory.setHost(amqp.substring(0, amqp.indexOf(':')));
    factory.setPort(Integer.parseInt(amqp.substring(amqp.indexOf(':') + 1)));
    factory.setVirtualHost(virtualHost);
    factory.setAutomaticRecoveryEnabled(false);
    factory.setChannelRpcTimeout((int) PATIENCE.toMillis());
    factory.setHandshakeTimeout((int) PATIENCE.toMillis());
    return factory;
  }

  /** Sends a request to a path under {@code /api}. The body may be null. */
  HttpResponse<String> send(String method, String path, Object body)
      throws IOException, InterruptedException {
    return HTTP.send(
        HttpRequest.newBuilder(URI.create("http://" + management + "/api/" + path))
            .timeout(PATIENCE)
            .header("Authorization", LOGIN)
            .header("Content-Type", "application/json")
            .method(
                method,
                body == null
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  /** Sends a request that must succeed, and returns the response. */
  JsonNode call(String method, String path, Object body) throws IOException, InterruptedException {
    HttpResponse<String> response = send(method, path, body);
    assertThat(response.statusCode())
        .as("%s %s: %s", method, path, response.body())
        .isBetween(200, 299);
    return JSON.readTree(response.body());
  }
}
