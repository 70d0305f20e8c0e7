package dev.funes.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.quota.BrokerLimits;
import dev.funes.record.BatchValidator.Rules;
import dev.funes.record.BatchValidator.Validation;
import dev.funes.record.Compression;
import dev.funes.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class BatchLimitsTest {
  private static final int MIB = 1 << 20;

  @Test
  void onlyABatchThatExpandsFarIsLeftForAnotherThread() {
    int max = 8 * MIB;
    var limits = new BatchLimits(new BrokerLimits(max, max, max, max, max, max, max));
    var rules = new Rules(false, false, false);

    assertThat(limits.validateQuickly(batch(Compression.NONE, 2 * MIB), rules))
        .isInstanceOf(Validation.Valid.class);
    assertThat(limits.validateQuickly(ByteBuffer.allocate(3), rules))
        .isInstanceOf(Validation.Invalid.class);
    for (Compression codec : List.of(Compression.GZIP, Compression.LZ4, Compression.ZSTD)) {
      assertThat(limits.validateQuickly(batch(codec, MIB / 2), rules))
          .isInstanceOf(Validation.Valid.class);
      assertThat(limits.validateQuickly(batch(codec, 2 * MIB), rules)).isNull();
      assertThat(limits.validate(batch(codec, 2 * MIB), rules))
          .isInstanceOf(Validation.Valid.class);
    }
  }

  private static ByteBuffer batch(Compression codec, int valueBytes) {
    var builder = new RecordBatchBuilder(codec, 8 * MIB);
    builder.append(1, null, new byte[valueBytes], List.of());
    return builder.build();
  }
}
