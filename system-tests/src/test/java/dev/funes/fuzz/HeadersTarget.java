package dev.funes.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.funes.amqp.message.OutboundAmqpMessage;
import dev.funes.amqp.wire.ContentHeader;
import dev.funes.gateway.EarlierDeliveries;
import dev.funes.gateway.Message;
import dev.funes.record.Header;
import dev.funes.stomp.message.HeaderMapping;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;

/** Record headers that any producer can write and that listeners interpret, one on each line. */
final class HeadersTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds(Path node) {
    return FuzzTarget.utf8(
        """
        funes-amqp:delivery-mode=2&timestamp=1&h.n=I&h.x-death=QQAAAAA
        funes-death:queue=q&reason=expired&count=1&time=1&routing-key=%41&expiration=1
        funes-priority:3
        funes-expires-at:9
        funes-reply-to:q
        x-death:[]
        n:1
        """);
  }

  @Override
  public void parse(byte[] input) {
    List<Header> headers =
        new String(input, ISO_8859_1)
            .lines()
            .map(line -> line.split(":", 2))
            .map(parts ->
                new Header(parts[0], parts.length == 1 ? null : parts[1].getBytes(ISO_8859_1)))
            .toList();
    var message = new Message("e", "k", null, null, headers);
    var _ =
        ContentHeader.read(
            OutboundAmqpMessage.header(message, EarlierDeliveries.of(0), 4096, 1).toBytes());
    HeaderMapping.addToFrame(message, 1, (_, _) -> true, new HashMap<>());
  }
}
