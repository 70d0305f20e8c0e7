package dev.funes.stomp.frame;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.gateway.GatewayException;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FrameReaderTest {
  @Test
  @SuppressWarnings("StringConcatToTextBlock") // one frame in each line
  void framesAreTheSameWhereverTheStreamIsSplit() {
    byte[] stream =
        ("\r\n\nCONNECT\r\npasscode:a:b\\n\r\n\r\n\0\n"
                + "SEND\r\na\\cb:x\\n\\r\\\\😀\r\na\\cb:second\r\ncontent-length:3\r\n\r\na\0b\0\r\n"
                + "SEND\nempty:\n\nplain\n\0")
            .getBytes(UTF_8);
    for (int piece = 1; piece <= stream.length; piece++) {
      List<ClientFrame> frames = read(stream, piece);
      assertThat(frames)
          .extracting(ClientFrame::headers)
          .containsExactly(
              Map.of("passcode", "a:b\\n"),
              Map.of("a:b", "x\n\r\\😀", "content-length", "3"),
              Map.of("empty", ""));
      assertThat(frames)
          .extracting(frame -> new String(frame.body(), UTF_8))
          .containsExactly("", "a\0b", "plain\n");
    }
  }

  @Test
  void malformedAndOversizedFramesAreRejectedWithTheirCause() {
    Map.ofEntries(
            Map.entry("send\n", "unknown command 'send'"),
            Map.entry("\uFEFFSEND\n", "byte order mark"),
            Map.entry("SEND\nsecret\n", "header 1 must have the form name:value"),
            Map.entry("SEND\na:b\\t\n", "undefined escape"),
            Map.entry("SEND\na:b\\\n", "undefined escape"),
            Map.entry("SEND\na:b\n\0", "empty line"),
            Map.entry("SEND\ncontent-length:-1\n\n", "must be a number"),
            Map.entry("SEND\ncontent-length:1\n\né\0", "counts bytes"),
            Map.entry("SEND\ncontent-length:99999999999\n\n", "body must not exceed 100"),
            Map.entry("SEND\n\n" + "x".repeat(101), "body must not exceed 100"),
            Map.entry("SEND\n" + "a:b\n".repeat(257), "must not exceed 256"),
            Map.entry("SEND\na:" + "x".repeat(65_536), "must not exceed 65536"))
        .forEach((text, cause) ->
            assertThatThrownBy(() -> read(text.getBytes(UTF_8), 7))
                .isInstanceOf(GatewayException.class)
                .hasMessageContaining(cause));
    assertThatThrownBy(() -> read(new byte[] {(byte) 0xff, '\n'}, 1)).hasMessageContaining("UTF-8");
  }

  private static List<ClientFrame> read(byte[] stream, int piece) {
    FrameReader reader = new FrameReader();
    List<ClientFrame> frames = new ArrayList<>();
    for (int at = 0; at < stream.length; at += piece) {
      reader.add(Unpooled.wrappedBuffer(stream, at, Math.min(piece, stream.length - at)));
      for (ClientFrame frame = reader.read(100); frame != null; frame = reader.read(100)) {
        frames.add(frame);
      }
    }
    return frames;
  }
}
