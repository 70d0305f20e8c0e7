package dev.funes.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.fuzz.FuzzTarget;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Record batches from clients. Whatever the validator accepts, a consumer must be able to read. */
public final class BatchTarget implements FuzzTarget {
  private static final int LENGTH = 8;
  private static final int CRC = 17;

  private final BatchValidator validator = new BatchValidator(1 << 20, 1 << 20);

  public static ByteBuffer batch(Compression compression) {
    byte[] value = "a value, a value, a value".getBytes(StandardCharsets.UTF_8);
    RecordBatchBuilder builder =
        new RecordBatchBuilder(compression, 4096).producer(7, (short) 0, 0);
    builder.append(1, value, value, List.of(new Header("name", value)));
    builder.append(2, null, null, List.of());
    return builder.build();
  }

  @Override
  public List<byte[]> seeds(Path node) {
    List<byte[]> seeds = new ArrayList<>();
    for (Compression compression : Compression.values()) {
      seeds.add(FuzzTarget.bytes(batch(compression)));
    }
    return seeds;
  }

  @Override
  public void parse(byte[] input) {
    if (input.length >= RecordBatch.HEADER_BYTES) {
      ByteBuffer.wrap(input).putInt(LENGTH, input.length - LENGTH - Integer.BYTES);
      FuzzTarget.putChecksum(input, CRC, CRC + Integer.BYTES, input.length);
    }
    if (validator.validate(ByteBuffer.wrap(input))
        instanceof BatchValidator.Validation.Valid(RecordBatch batch)) {
      assertThat(batch.records(RecordBatch.UNCOMPRESSED_BYTES_MAX)).hasSize(batch.recordCount());
    }
  }
}
