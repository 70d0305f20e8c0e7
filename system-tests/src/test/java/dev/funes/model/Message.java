package dev.funes.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.Admin;
import dev.funes.client.Schema;
import dev.funes.client.SchemaType;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A published message. Its value contains its id, which grows with every message of a run.
 *
 * @param key null if it has none
 */
record Message(int id, String key, Body body, Time time, boolean isAvro, int priority) {
  static final int SIZE_LIMIT = 2048;
  static final int DELAY_SECONDS = 3;
  static final String JSON_SUBJECT = "json";
  static final String AVRO_SUBJECT = "avro";
  private static final Pattern ID = Pattern.compile("#(\\d+)#");

  enum Body {
    PLAIN,
    /** Exceeds {@link Message#SIZE_LIMIT}. */
    LARGE,
    /** Is replicated in parts. */
    HUGE,
    /** Matches no schema. */
    INVALID,
    /** Matches no filter. */
    UNWANTED
  }

  enum Time {
    NOW,
    DELAYED,
    EXPIRED
  }

  static void registerSchemas(Admin admin) {
    admin
        .schemas()
        .register(JSON_SUBJECT, Schema.of(SchemaType.JSON, "{\"required\": [\"padding\"]}"));
    String avro =
        """
        {"type": "record", "name": "Message", "fields": [{"name": "id", "type": "string"},
          {"name": "wanted", "type": "boolean"}, {"name": "padding", "type": "string"}]}
        """;
    admin.schemas().register(AVRO_SUBJECT, Schema.of(SchemaType.AVRO, avro));
  }

  static int idOf(byte[] value) {
    String text = new String(value, UTF_8);
    Matcher id = ID.matcher(text);
    assertThat(id.find()).as("an id in %s", text).isTrue();
    return Integer.parseInt(id.group(1));
  }

  String json() {
    byte[] padding =
        new byte[body == Body.HUGE ? 4 << 20 : body == Body.LARGE ? 2 * SIZE_LIMIT : 0];
    new SplittableRandom(id).nextBytes(padding); // The size limit applies after compression.
    return "{\"id\":\"#%d#\",\"wanted\":%b,\"%s\":\"%s\"}"
        .formatted(
            id,
            body != Body.UNWANTED,
            body == Body.INVALID ? "other" : "padding",
            Base64.getEncoder().encodeToString(padding));
  }

  byte[] value(Clients clients) {
    byte[] json = json().getBytes(UTF_8);
    return isAvro
        ? clients.admin().schemas().encode(AVRO_SUBJECT, "", List.of(json)).getFirst().value()
        : json;
  }

  /** An upper bound on the size of the value. */
  int bytesMax() {
    return body == Body.HUGE || body == Body.LARGE ? Integer.MAX_VALUE : json().length();
  }

  byte[] keyBytes() {
    return key == null ? null : key.getBytes(UTF_8);
  }

  boolean hasKeyOf(Message other) {
    return key != null && key.equals(other.key);
  }

  /** Returns the headers for the protocols that write records. */
  Map<String, String> headers() {
    Map<String, String> headers = new TreeMap<>(Map.of("funes-routing-key", Protocol.ROUTING_KEY));
    headers.put("funes-priority", Integer.toString(priority));
    long now = System.currentTimeMillis();
    switch (time) {
      case NOW -> {}
      case DELAYED -> headers.put("funes-deliver-at", Long.toString(now + DELAY_SECONDS * 1000L));
      case EXPIRED -> headers.put("funes-expires-at", Long.toString(now - 60_000));
    }
    return headers;
  }
}
