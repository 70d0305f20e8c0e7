package dev.funes.amqp.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.amqp.wire.AmqpProperty;
import dev.funes.amqp.wire.ContentHeader;
import dev.funes.amqp.wire.FieldValue;
import dev.funes.gateway.EarlierDeliveries;
import dev.funes.gateway.Message;
import dev.funes.record.Header;
import dev.funes.record.MessageHeaders;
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
      Map<String, FieldValue> table = new LinkedHashMap<>();
      for (char type : "tbBsUuIilLfdDT".toCharArray()) {
        table.put(type + " =&%ü", FieldValue.number(type, random.nextLong() >> random.nextInt(64)));
      }
      byte[] bytes = new byte[5];
      random.nextBytes(bytes);
      table.put("S", new FieldValue('S', bytes));
      table.put("x", new FieldValue('x', bytes));
      table.put("V", FieldValue.VOID);
      table.put("F", FieldValue.table(table));
      table.put("funes-key", FieldValue.of(round));
      assertRoundTrip(
          Map.of(
              AmqpProperty.HEADERS,
              FieldValue.table(table),
              AmqpProperty.CORRELATION_ID,
              new FieldValue('S', bytes),
              AmqpProperty.TYPE,
              new FieldValue('S', bytes),
              AmqpProperty.TIMESTAMP,
              FieldValue.number('T', random.nextLong())));
    }
  }

  @Test
  void aHeaderNamedContentTypeIsNotTheProperty() {
    FieldValue header = FieldValue.table(Map.of("content-type", FieldValue.of("header")));

    assertRoundTrip(Map.of(AmqpProperty.HEADERS, header));
    assertRoundTrip(
        Map.of(AmqpProperty.HEADERS, header, AmqpProperty.CONTENT_TYPE, FieldValue.of("property")));
    assertRoundTrip(Map.of(AmqpProperty.HEADERS, FieldValue.table(Map.of())));
  }

  @Test
  void otherProtocolsSeeText() {
    Map<String, FieldValue> table = new LinkedHashMap<>();
    table.put("x-delay", FieldValue.number('I', 500));
    table.put("name", FieldValue.of("a"));
    Message message =
        publish(
            Map.of(
                AmqpProperty.HEADERS, FieldValue.table(table),
                AmqpProperty.DELIVERY_MODE, FieldValue.number('B', 2),
                AmqpProperty.EXPIRATION, FieldValue.of("60")));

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
            FieldText.text(
                FieldValue.array(
                    List.of(FieldValue.of("\"\n"), FieldValue.VOID, FieldValue.table(table)))))
        .isEqualTo("[\"\\\"\\u000a\",null,{\"x-delay\":500,\"name\":\"a\"}]");
  }

  @Test
  void notesThatDoNotFitTheirHeadersAreIgnored() {
    Map<AmqpProperty, FieldValue> properties =
        deliver(
            header("funes-amqp", "h.a=I&h.b=b&h.c=Rv____8&h.d=F&%zz&=&priority=high"),
            header("a", "changed"),
            header("b", "300"),
            header("c", "x"),
            header("d", "{}"));

    assertThat(properties).containsOnlyKeys(AmqpProperty.HEADERS);
    assertThat(properties.get(AmqpProperty.HEADERS).asTable())
        .containsAllEntriesOf(
            Map.of(
                "a",
                FieldValue.of("changed"),
                "b",
                FieldValue.of("300"),
                "c",
                FieldValue.of("x"),
                "d",
                FieldValue.of("{}")));
  }

  @Test
  void headersThatAmqpCannotCarryAreCounted() {
    Map<AmqpProperty, FieldValue> properties =
        deliver(
            header("n".repeat(256), "long name"),
            header("large", "x".repeat(FRAME_BYTES)),
            header("content-type", "x".repeat(256)),
            header("funes-expires-at", "1000250"),
            header("small", "kept"));

    assertThat(properties.get(AmqpProperty.HEADERS).asTable())
        .isEqualTo(
            Map.of("small", FieldValue.of("kept"), "x-funes-omitted-headers", FieldValue.of(3)));
    assertThat(properties).containsEntry(AmqpProperty.EXPIRATION, FieldValue.of("250"));
  }

  private static void assertRoundTrip(Map<AmqpProperty, FieldValue> properties) {
    assertThat(deliver(publish(properties))).isEqualTo(properties);
  }

  private static Message publish(Map<AmqpProperty, FieldValue> properties) {
    return InboundAmqpMessage.of("", "q", properties, new byte[0]).startedAt(NOW, true).message();
  }

  private static Map<AmqpProperty, FieldValue> deliver(Header... headers) {
    return deliver(new Message("", "q", null, null, List.of(headers)));
  }

  private static Map<AmqpProperty, FieldValue> deliver(Message message) {
    return ContentHeader.read(
            OutboundAmqpMessage.header(message, EarlierDeliveries.of(0), FRAME_BYTES, NOW)
                .toBytes())
        .properties();
  }

  private static String amqpNotes(Message message) {
    return new String(MessageHeaders.value(message.headers(), "funes-amqp"), UTF_8);
  }

  private static Header header(String name, String value) {
    return new Header(name, value.getBytes(UTF_8));
  }
}
