package dev.funes.http.registry;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.http.ApiContract;
import dev.funes.http.TestHttp;
import dev.funes.http.TestHttp.Reply;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * Sends requests and checks every response against the description, which rejects additional
 * fields. Bodies and expected values are JSON with single quotes.
 */
record Registry(TestHttp http) {

  static ObjectNode schema(String type, String text) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("schemaType", type)
        .put("schema", text.replace('\'', '"'));
  }

  static ObjectNode avro(String name, String fields) {
    return schema("AVRO", "{'type':'record','name':'%s','fields':[%s]}".formatted(name, fields));
  }

  Reply send(String method, String path, Object body) {
    return send(method, path, RegistryRoutes.MEDIA_TYPE, body);
  }

  /** Sends the request again while it is rejected without effect. */
  Reply send(String method, String path, String type, Object body) {
    String text = body instanceof String plain ? plain.replace('\'', '"') : body.toString();
    return await()
        .atMost(Duration.ofSeconds(60))
        .pollDelay(Duration.ZERO)
        .pollInSameThread()
        .until(
            () ->
                ApiContract.check(
                    method,
                    path,
                    http.send(method, path, type, text.getBytes(StandardCharsets.UTF_8))),
            reply -> reply.status() != 503);
  }

  JsonNode get(String path) {
    return send("GET", path, "").ok();
  }

  int register(String subject, JsonNode schema) {
    return send("POST", "/subjects/" + subject + "/versions", schema).ok().get("id").asInt();
  }

  /** Returns the body, or the status and the code of an error. */
  String result(String method, String path, Object body) {
    Reply reply = send(method, path, body);
    return reply.status() < 400
        ? reply.text().replace('"', '\'')
        : reply.status() + " " + reply.json().get("error_code");
  }
}
