package dev.funes.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class ByteStringsTest {
  private static final int HEADER_BYTES = 61;

  @Test
  void largeChunksAreNotCopied() {
    byte[] request = new byte[1000];
    ByteBuffer records = ByteBuffer.wrap(request, 100, 800);

    List<ByteBuffer> chunks =
        ByteStrings.chunks(ByteStrings.join(List.of(ByteBuffer.allocate(HEADER_BYTES), records)));

    assertThat(chunks).hasSize(2);
    assertThat(chunks.getLast().array()).isSameAs(request);
    assertThat(chunks.getLast().arrayOffset()).isEqualTo(100);
    assertThat(chunks.getLast().remaining()).isEqualTo(800);
  }

  @Test
  void chunksKeepTheirOrderAndAreNotSplit() {
    Random random = new Random(1);
    List<ByteBuffer> given = new ArrayList<>();
    List<Integer> ends = new ArrayList<>();
    byte[] all = new byte[100_000];
    random.nextBytes(all);
    for (int end = 0; end < all.length; end += given.getLast().remaining()) {
      int bytes = Math.min(all.length - end, random.nextInt(1, 200));
      ByteBuffer chunk = ByteBuffer.wrap(all, end, bytes);
      given.add(random.nextBoolean() ? chunk : chunk.asReadOnlyBuffer());
      ends.add(end + bytes);
    }

    ByteString joined = ByteStrings.join(given);

    ByteBuffer found = ByteBuffer.allocate(all.length);
    for (ByteBuffer chunk : ByteStrings.chunks(joined)) {
      assertThat(ends).contains(found.put(chunk).position());
    }
    assertThat(found.array()).isEqualTo(all);
    assertThat(joined.toByteArray()).isEqualTo(all);
  }
}
