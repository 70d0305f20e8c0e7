package dev.funes.http.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.http.ApiContract;
import dev.funes.http.TestHttp;
import dev.funes.http.TestHttp.Reply;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/**
 * Calls {@code /api/v1} and checks every response against the description. Bodies and expected
 * values are JSON with single quotes.
 */
record Api(TestHttp http) {
  static ConditionFactory eventually() {
    return await()
        .atMost(Duration.ofSeconds(60))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(100))
        .pollInSameThread();
  }

  /** Sends the request again while it is rejected without effect, as during an election. */
  Reply send(String method, String path, String body) {
    return eventually().until(() -> once(method, path, body), reply -> reply.status() != 503);
  }

  Reply once(String method, String path, String body) {
    String full = "/api/v1" + path;
    return ApiContract.check(method, full, http.send(method, full, body.replace('\'', '"')));
  }

  /** Skips stale lists, which a busy machine can cause at any time. */
  JsonNode get(String path) {
    return eventually()
        .until(() -> send("GET", path, "").ok(), got -> !got.path("stale").asBoolean());
  }

  JsonNode post(String path, String body) {
    return send("POST", path, body).ok();
  }

  JsonNode put(String path) {
    return send("PUT", path, "").ok();
  }

  void delete(String path) {
    assertThat(send("DELETE", path, "").ok()).isEmpty();
  }

  /** Returns the status, code and field of a problem: {@code 400 INVALID_ARGUMENT name}. */
  String problem(String method, String path, String body) {
    return summary(send(method, path, body));
  }

  private static String summary(Reply reply) {
    JsonNode problem = reply.json();
    return "%d %s %s"
        .formatted(reply.status(), problem.path("code").asText(), problem.path("field").asText())
        .strip();
  }

  /** Each line is {@code METHOD PATH [BODY] | STATUS CODE FIELD}. */
  void assertProblems(String table) {
    for (String line : table.lines().toList()) {
      String[] sides = line.split(" +\\| ", -1);
      String[] call = (sides[0] + " ").split(" ", 3);
      Reply reply = send(call[0], call[1], call[2].strip());
      assertThat(summary(reply)).as("%s: %s", sides[0], reply.text()).isEqualTo(sides[1]);
      assertThat(reply.json().get("detail").asText()).doesNotContainPattern("[a-z]_[a-z]");
    }
  }

  /** Creates a topic with these numbers of records in its partitions. */
  void topic(String name, int... records) {
    post("/topics", "{'name':'%s','partitionCount':%d}".formatted(name, records.length));
    for (int partition = 0; partition < records.length; partition++) {
      for (int i = 0; i < records[partition]; i++) {
        post("/topics/%s/records?partition=%d".formatted(name, partition), "{}");
      }
    }
  }

  /** Commits one offset for each partition, from partition 0. */
  void commit(String group, String topic, int... offsets) {
    post(
        "/groups/" + group + "/offsets",
        IntStream.range(0, offsets.length)
            .mapToObj(
                i -> "{'topic':'%s','partition':%d,'offset':%d}".formatted(topic, i, offsets[i]))
            .collect(Collectors.joining(",", "{'offsets':[", "]}")));
  }

  List<String> offsets(String group) {
    return rows(get("/groups/" + group + "/offsets").get("offsets"), "offset");
  }

  /** Returns the values of these fields, separated by spaces. */
  static String row(JsonNode object, String... fields) {
    return Stream.of(fields)
        .map(object::required)
        .map(value -> value.isValueNode() ? value.asText() : value.toString().replace("\"", ""))
        .collect(Collectors.joining(" "));
  }

  static List<String> rows(JsonNode array, String... fields) {
    return array.valueStream().map(each -> row(each, fields)).toList();
  }
}
