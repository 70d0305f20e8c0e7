package dev.funes.fuzz;

import dev.funes.gateway.GatewayException;
import dev.funes.stomp.frame.FrameReader;
import dev.funes.stomp.message.HeaderMapping;
import dev.funes.stomp.message.StompDestination;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.util.List;

/** A stream of STOMP frames, which arrives in two parts. */
final class StompTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds(Path node) {
    return FuzzTarget.utf8(
        "CONNECT\r\nlogin:a\r\n\r\n\0\nSEND\ndestination:/exchange/a%2Fb/k\\c\nreply-to:/topic/t\npriority:1\npersistent:true\ncontent-length:2\n\nab\0");
  }

  @Override
  public void parse(byte[] input) {
    var reader = new FrameReader();
    ByteBuf bytes = Unpooled.wrappedBuffer(input);
    try {
      for (ByteBuf part : List.of(bytes.readRetainedSlice(input.length / 2), bytes)) {
        reader.add(part);
        for (var frame = reader.read(1024); frame != null; frame = reader.read(1024)) {
          var destination =
              StompDestination.parse(frame.headers().getOrDefault("destination", "/queue/q"));
          var _ = HeaderMapping.toMessage(frame, destination, "user"::equals);
        }
      }
    } catch (GatewayException rejected) {
      // The response to a malformed frame.
    }
  }
}
