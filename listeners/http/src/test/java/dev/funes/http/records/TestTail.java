package dev.funes.http.records;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.http.TestHttp;
import java.net.http.HttpResponse;
import java.util.Iterator;
import java.util.stream.Stream;

/** Reads server-sent events. */
final class TestTail implements AutoCloseable {
  private final HttpResponse<Stream<String>> response;
  private final Iterator<String> lines;
  private String lastId;

  TestTail(HttpResponse<Stream<String>> response) {
    this.response = response;
    this.lines = response.body().iterator();
  }

  boolean isOpen() {
    assertThat(response.statusCode()).isIn(200, 503);
    return response.statusCode() == 200;
  }

  /** Returns the data of the next event of this type. Only positions may come before it. */
  JsonNode next(String type) {
    String event = "";
    String data = "";
    while (true) {
      String line = lines.next();
      String value = line.substring(line.indexOf(':') + 1).strip();
      if (line.startsWith("event:")) {
        event = value;
      } else if (line.startsWith("id:")) {
        lastId = value;
      } else if (line.startsWith("data:")) {
        data = value;
      } else if (line.isEmpty() && event.equals(type)) {
        return new TestHttp.Reply(200, response.headers(), data).json();
      } else if (line.isEmpty()) {
        assertThat(event).as(data).isIn("", "position");
      }
    }
  }

  String nextValue() {
    return next("record").get("value").asText();
  }

  String lastId() {
    return lastId;
  }

  boolean hasEnded() {
    return !lines.hasNext();
  }

  @Override
  public void close() {
    response.body().close();
  }
}
