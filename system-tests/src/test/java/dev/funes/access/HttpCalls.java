package dev.funes.access;

import static dev.funes.access.SecureNode.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.Map;

/** Sends JSON requests to the paths below /api/. An error status throws. */
final class HttpCalls {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpClient http;
  private final URI address;
  private final Login login;

  HttpCalls(SecureNode node, Login login) throws Exception {
    this.http = HttpClient.newBuilder().sslContext(node.tls(login)).build();
    this.address = node.address("http");
    this.login = login;
  }

  static String encode(String segment) {
    return URLEncoder.encode(segment, UTF_8);
  }

  JsonNode send(String method, String path, Map<String, ?> body) {
    return send(
        method, path, "application/json", body.isEmpty() ? "" : JSON.valueToTree(body).toString());
  }

  JsonNode send(String method, String path, String type, String body) {
    var request =
        HttpRequest.newBuilder(address.resolve("/api/" + path))
            .timeout(PATIENCE)
            .header("Content-Type", type)
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    if (login.kind() == Login.Kind.TOKEN) {
      request.header("Authorization", "Bearer " + login.secret());
    } else if (login.kind() == Login.Kind.PASSWORD) {
      byte[] both = (login.name() + ":" + login.secret()).getBytes(UTF_8);
      request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(both));
    }
    try {
      var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() >= 300) {
        throw new IOException("status " + response.statusCode() + " " + response.body());
      }
      return JSON.readTree(response.body());
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(method + " " + path, e);
    }
  }

  void close() {
    http.shutdownNow();
  }
}
