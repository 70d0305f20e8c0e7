package dev.funes.stomp.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.gateway.Message;
import dev.funes.gateway.MessageTimes;
import dev.funes.record.Header;
import dev.funes.stomp.frame.ClientFrame;
import io.netty.handler.codec.stomp.StompCommand;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class HeaderMappingTest {
  @Test
  void sendUsesTheRecordHeadersThatAllProtocolsShare() {
    var headers =
        Map.of(
            "destination",
            "/topic/a.b",
            "receipt",
            "1",
            "correlation-id",
            "c",
            "reply-to",
            "/topic/r",
            "funes-key",
            "k",
            "x-delay",
            "5",
            "expiration",
            "10");
    Message message =
        MessageTimes.start(
            HeaderMapping.toMessage(
                new ClientFrame(StompCommand.SEND, headers, new byte[0], 0),
                StompDestination.parse("/topic/a.b"),
                "user"::equals),
            true,
            100);

    assertThat(message.exchange() + " " + message.routingKey()).isEqualTo("amq.topic a.b");
    assertThat(message.key()).asString().isEqualTo("k");
    assertThat(message.headers())
        .extracting(header ->
            header.name() + "=" + new String(Objects.requireNonNull(header.value()), UTF_8))
        .contains(
            "funes-correlation-id=c",
            "funes-reply-to=amq.topic/r",
            "funes-deliver-at=105",
            "funes-expires-at=115")
        .noneMatch(text -> text.startsWith("receipt") || text.startsWith("destination"));
  }

  @Test
  void headersOfOtherProtocolsCannotBreakOrImitateThoseOfTheFrame() {
    List<Header> headers =
        List.of(
            header("content-length", "1"),
            header("ack", "1"),
            header("nul", "a\0b"),
            new Header("binary", new byte[] {-1}),
            new Header("null", null),
            header("funes-amqp", "x"),
            header("funes-reply-to", "q"),
            header("funes-expires-at", "130"));
    Map<String, String> frame = new HashMap<>();

    HeaderMapping.addToFrame(
        new Message("", "q", null, null, headers), 100, (_, text) -> !text.contains("\0"), frame);

    assertThat(frame)
        .isEqualTo(
            Map.of(
                "null",
                "",
                "reply-to",
                "/reply-queue/q",
                "expiration",
                "30",
                "x-funes-omitted-headers",
                "4"));
  }

  private static Header header(String name, String value) {
    return new Header(name, value.getBytes(UTF_8));
  }
}
