package dev.funes.listener;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.fuzz.FuzzTarget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** WebSocket frames. The input repeats, so that it can fill a frame that must be fragmented. */
public final class WebSocketTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds(Path node) {
    return Stream.of(
            "828101020304ff",
            "82fe00010102030400",
            "82ff000000000001000101020304" + "00".repeat(3_000))
        .map(HexFormat.of()::parseHex)
        .toList();
  }

  @Override
  public void parse(byte[] input) {
    var channel = new EmbeddedChannel(new WebSocketFragmenter());
    long surplus = 0;
    for (int i = 0; i < 32; i++) {
      channel.writeInbound(Unpooled.copiedBuffer(input));
      surplus -= input.length;
    }
    for (ByteBuf out = channel.readInbound(); out != null; out = channel.readInbound()) {
      surplus += out.readableBytes();
      out.release();
    }
    channel.finishAndReleaseAll();
    assertThat(surplus).as("the bytes of added headers").isLessThan(64);
  }
}
