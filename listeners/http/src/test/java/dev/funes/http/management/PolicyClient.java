package dev.funes.http.management;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.http.TestHttp;

/** Calls the management API in one virtual host. JSON is written with single quotes. */
record PolicyClient(TestHttp http, String host) {
  /** In a path, V stands for the virtual host. */
  TestHttp.Reply send(String method, String path, String json) {
    return http.send(method, "/api/" + path.replace("V", host), json.replace('\'', '"'));
  }

  int status(String method, String path, String json) {
    return send(method, path, json).status();
  }

  void put(String path, String json) {
    TestHttp.Reply reply = send("PUT", path, json);
    assertThat(reply.status()).as("%s: %s", path, reply.text()).isIn(201, 204);
  }

  void delete(String path) {
    assertThat(status("DELETE", path, "")).isEqualTo(204);
  }

  String get(String path) {
    return send("GET", path, "").ok().toString().replace('"', '\'');
  }

  /** Returns a field of an object; empty if it is missing or null. */
  String field(String path, String pointer) {
    return send("GET", path + "?disable_stats=true", "").ok().at(pointer).asText("");
  }

  /** Sets a policy for the resource whose name it has. */
  void policy(String name, String definition) {
    put("policies/V/" + name, "{'pattern':'^%s$','definition':{%s}}".formatted(name, definition));
  }

  void operatorPolicy(String name, String definition) {
    put(
        "operator-policies/V/" + name,
        "{'pattern':'^%s$','apply-to':'queues','definition':{%s}}".formatted(name, definition));
  }

  void queue(String name, String type, String arguments) {
    put(
        "queues/V/" + name,
        "{'durable':true,'arguments':{'x-queue-type':'%s'%s}}"
            .formatted(type, arguments.isEmpty() ? "" : "," + arguments));
  }
}
