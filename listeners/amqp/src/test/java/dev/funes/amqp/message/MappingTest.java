package dev.funes.amqp.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.amqp.wire.ContentHeader;
import dev.funes.amqp.wire.Field;
import dev.funes.amqp.wire.Property;
import dev.funes.gateway.Message;
import dev.funes.record.Header;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MappingTest {
  private static final long NOW = 1_000_000;
  private static final int FRAME_BYTES = 4_096;

  @Test
  void everyFieldTypeAndValueSurvivesARecord() {
    Random random = new Random(7);
    for (int round = 0; round < 300; round++) {
      Map<String, Field> table = new LinkedHashMap<>();
      for (char type : "tbBsUuIilLfdDT".toCharArray()) {
        table.put(type + " =&%ü", Field.number(type, random.nextLong() >> random.nextInt(64)));
      }
      byte[] bytes = new byte[5];
      random.nextBytes(bytes);
      table.put("S", new Field('S', bytes));
      table.put("x", new Field('x', bytes));
      table.put("V", Field.VOID);
      table.put("F", Field.table(table));
      table.put("funes-key", Field.of(round));
      assertRoundTrip(
          Map.of(
              Property.HEADERS,
              Field.table(table),
              Property.CORRELATION_ID,
              new Field('S', bytes),
              Property.TYPE,
              new Field('S', bytes),
              Property.TIMESTAMP,
              Field.number('T', random.nextLong())));
    }
  }

  @Test
  void aHeaderNamedContentTypeIsNotTheProperty() {
    Field header = Field.table(Map.of("content-type", Field.of("header")));

    assertRoundTrip(Map.of(Property.HEADERS, header));
    assertRoundTrip(Map.of(Property.HEADERS, header, Property.CONTENT_TYPE, Field.of("property")));
    assertRoundTrip(Map.of(Property.HEADERS, Field.table(Map.of())));
  }

  @Test
  void otherProtocolsSeeText() {
    Map<String, Field> table = new LinkedHashMap<>();
    table.put("x-delay", Field.number('I', 500));
    table.put("name", Field.of("a"));
    Message message =
        publish(
            Map.of(
                Property.HEADERS, Field.table(table),
                Property.DELIVERY_MODE, Field.number('B', 2),
                Property.EXPIRATION, Field.of("60")));

    assertThat(message.headers())
        .containsExactlyInAnyOrder(
            header("x-delay", "500"),
            header("name", "a"),
            header("funes-expiration", "60"),
            header("funes-deliver-at", "1000500"),
            header("funes-expires-at", "1000560"),
            header("funes-amqp", amqpNotes(message)));
    assertThat(amqpNotes(message).split("&", -1))
        .containsExactlyInAnyOrder("delivery-mode=2", "h.x-delay=I");
    assertThat(
            FieldText.text(Field.array(List.of(Field.of("\"\n"), Field.VOID, Field.table(table)))))
        .isEqualTo("[\"\\\"\\u000a\",null,{\"x-delay\":500,\"name\":\"a\"}]");
  }

  @Test
  void notesThatDoNotFitTheirHeadersAreIgnored() {
    Map<Property, Field> properties =
        deliver(
            header("funes-amqp", "h.a=I&h.b=b&h.c=Rv____8&h.d=F&%zz&=&priority=high"),
            header("a", "changed"),
            header("b", "300"),
            header("c", "x"),
            header("d", "{}"));

    assertThat(properties).containsOnlyKeys(Property.HEADERS);
    assertThat(properties.get(Property.HEADERS).asTable())
        .containsAllEntriesOf(
            Map.of(
                "a",
                Field.of("changed"),
                "b",
                Field.of("300"),
                "c",
                Field.of("x"),
                "d",
                Field.of("{}")));
  }

  @Test
  void headersThatAmqpCannotCarryAreCounted() {
    Map<Property, Field> properties =
        deliver(
            header("n".repeat(256), "long name"),
            header("large", "x".repeat(FRAME_BYTES)),
            header("content-type", "x".repeat(256)),
            header("funes-expires-at", "1000250"),
            header("small", "kept"));

    assertThat(properties.get(Property.HEADERS).asTable())
        .isEqualTo(Map.of("small", Field.of("kept"), "x-funes-omitted-headers", Field.of(3)));
    assertThat(properties).containsEntry(Property.EXPIRATION, Field.of("250"));
  }

  private static void assertRoundTrip(Map<Property, Field> properties) {
    assertThat(deliver(publish(properties))).isEqualTo(properties);
  }

  private static Message publish(Map<Property, Field> properties) {
    return Published.of("", "q", properties, new byte[0], NOW).message();
  }

  private static Map<Property, Field> deliver(Header... headers) {
    return deliver(new Message("", "q", null, null, List.of(headers)));
  }

  private static Map<Property, Field> deliver(Message message) {
    return ContentHeader.read(Delivered.header(message, 1, FRAME_BYTES, NOW).toBytes())
        .properties();
  }

  private static String amqpNotes(Message message) {
    return new String(message.headers().getLast().value(), UTF_8);
  }

  private static Header header(String name, String value) {
    return new Header(name, value.getBytes(UTF_8));
  }
}
