package dev.funes.gateway.transientqueue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.RequestHeaders;
import dev.funes.gateway.ReplyAddress;
import dev.funes.record.Header;
import java.util.List;
import org.junit.jupiter.api.Test;

class AddressesTest {
  @Test
  void aDirectReplyAddressNamesTheNodeAndTheQueue() {
    TransientQueueAddress address = new TransientQueueAddress(7, TransientQueueAddress.randomId());
    assertThat(TransientQueueAddress.ofReplyName(address.replyName())).isEqualTo(address);

    String id = address.id();
    for (String rest :
        List.of("", "7", "7.short", "-1." + id, "9999999999." + id, "7." + id + ",a")) {
      assertThat(TransientQueueAddress.ofReplyName(TransientQueueAddress.REPLY_PREFIX + rest))
          .as(rest)
          .isNull();
    }
  }

  @Test
  void aReplyToANativeRequestGetsTheHeadersThatItsRequesterReads() {
    String name =
        ReplyAddress.of(
            List.of(
                header(RequestHeaders.REPLY_TOPIC, "a.replies"),
                header(RequestHeaders.REPLY_TO, "r:1")));
    ReplyAddress address = ReplyAddress.parse(name);
    assertThat(address).isEqualTo(new ReplyAddress("a.replies", "r:1"));

    Header id = header(RequestHeaders.CORRELATION_ID, "c");
    assertThat(ReplyAddress.key(List.of(id))).asString(UTF_8).isEqualTo("c");
    assertThat(address.headers(List.of(id, header(RequestHeaders.REPLY_TO, "other"))))
        .containsExactly(
            id,
            header(RequestHeaders.REPLY_TO, "r:1"),
            header(RequestHeaders.REPLY_STATUS, RequestHeaders.OK));
  }

  @Test
  void aReplyAddressCannotNameAnInternalOrInvalidTopic() {
    for (String topic : List.of("funes.inbox.1", "exchange.e", "a b", "a".repeat(249))) {
      assertThat(ReplyAddress.of(List.of(header(RequestHeaders.REPLY_TOPIC, topic)))).isNull();
    }
    assertThat(ReplyAddress.parse("funes.reply.funes.inbox.1")).isNull();
    assertThat(ReplyAddress.parse("orders")).isNull();
  }

  private static Header header(String name, String value) {
    return new Header(name, value.getBytes(UTF_8));
  }
}
