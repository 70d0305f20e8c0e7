package dev.funes.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import dev.funes.record.BatchValidator.Validation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ZstdWindowTest {
  private static final int LIMIT = 32 << 20;
  private static final byte[] SMALL = payload(TestBatches.small(Compression.NONE));

  /** These are the windows of the levels 20 to 22. */
  @ParameterizedTest
  @ValueSource(ints = {25, 26, 27})
  void aSmallBatchKeepsItsSizeAndRecords(int windowLog) throws IOException {
    ByteBuffer wide = batch(streamed(SMALL, 1, windowLog));
    assertThat(ZstdWindow.isWide(wide)).isTrue();

    ByteBuffer narrow = ZstdWindow.narrow(wide, LIMIT);

    assertThat(ZstdWindow.isWide(narrow)).isFalse();
    assertThat(narrow.remaining()).isEqualTo(wide.remaining());
    assertThat(new BatchValidator(LIMIT, LIMIT).validate(narrow))
        .isInstanceOf(Validation.Valid.class);
    assertThat(uncompressed(narrow)).isEqualTo(SMALL);
  }

  @Test
  void aBatchThatNeedsItsWindowIsCompressedAgain() throws IOException {
    byte[] noise = new byte[100_000];
    new Random(1).nextBytes(noise);
    byte[] content = Arrays.copyOf(noise, 10 << 20);
    System.arraycopy(noise, 0, content, content.length - noise.length, noise.length);

    try (var singleSegment = new ZstdCompressCtx().setLong(27)) {
      for (byte[] frame : List.of(streamed(content, 1, 27), singleSegment.compress(content))) {
        assertThat(frame.length).isLessThan(150_000);
        assertThat(ZstdWindow.isWide(batch(frame))).isTrue();
        assertThat(Arrays.mismatch(uncompressed(ZstdWindow.narrow(batch(frame), LIMIT)), content))
            .isEqualTo(-1);
        assertThat(ZstdWindow.narrow(batch(frame), 150_000)).isNull();
      }
    }
  }

  @Test
  void stopsAtTheLimitsOfTheWindowAndTheRecords() throws IOException {
    assertThat(ZstdWindow.narrow(batch(streamed(new byte[1 << 20], 257, 24)), LIMIT)).isNull();

    byte[] frame = streamed(SMALL, 1, 27);
    frame[5]++;
    assertThatThrownBy(() -> ZstdWindow.narrow(batch(frame), LIMIT))
        .hasMessage("batch.records: the zstd window has 150994944 bytes; the limit is 134217728");
  }

  @Test
  void aCorruptBatchDoesNotGetANewChecksum() throws IOException {
    byte[] frame = streamed(SMALL, 1, 24);
    for (int i = 0; i < frame.length; i++) {
      assertThat(
              ZstdWindow.isWide(batch(frame).put(RecordBatch.HEADER_BYTES + i, (byte) ~frame[i])))
          .isFalse();
      ByteBuffer truncated = batch(Arrays.copyOf(frame, i));
      if (ZstdWindow.isWide(truncated)) {
        assertThatThrownBy(() -> ZstdWindow.narrow(truncated, LIMIT))
            .isInstanceOf(InvalidBatchException.class);
      }
    }
  }

  private static ByteBuffer batch(byte[] frame) {
    return TestBatches.around(Compression.ZSTD, 5, frame);
  }

  private static byte[] payload(ByteBuffer batch) {
    return TestBatches.bytesOf(RecordBatch.at(batch, 0).payload());
  }

  private static byte[] uncompressed(ByteBuffer batch) {
    return payload(Recompression.convert(RecordBatch.at(batch, 0), Compression.NONE, LIMIT));
  }

  private static byte[] streamed(byte[] content, int copies, int windowLog) throws IOException {
    var frame = new ByteArrayOutputStream();
    try (var out = new ZstdOutputStreamNoFinalizer(frame)) {
      out.setLong(windowLog);
      for (int i = 0; i < copies; i++) {
        out.write(content);
      }
    }
    return frame.toByteArray();
  }
}
