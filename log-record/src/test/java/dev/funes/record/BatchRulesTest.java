package dev.funes.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.record.BatchValidator.Rules;
import dev.funes.record.BatchValidator.Validation;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BatchRulesTest {
  private static final Rules PLAIN = new Rules(false, false, false);
  private static final Rules TRANSACTIONAL = new Rules(true, false, false);
  private static final Rules KEYED = new Rules(false, true, false);
  private static final String VALID = "valid";

  @Test
  void aBatchIsTransactionalExactlyIfItsRequestIs() {
    ByteBuffer plain = TestBatches.small(Compression.NONE);
    ByteBuffer transactional = RecordBatch.at(plain, 0).withTransaction(7, (short) 0, 0);

    assertThat(validate(transactional, TRANSACTIONAL)).isEqualTo(VALID);
    assertThat(validate(transactional, PLAIN)).isEqualTo("UNSUPPORTED batch.attributes");
    assertThat(validate(plain, TRANSACTIONAL)).isEqualTo("UNSUPPORTED batch.attributes");

    transactional.putLong(BatchLayout.PRODUCER_ID, -1);
    transactional.putInt(BatchLayout.CRC, RecordBatch.computeCrc(transactional));
    assertThat(validate(transactional, TRANSACTIONAL)).isEqualTo("CORRUPT batch.producerId");
  }

  @Test
  void aMarkerIsNeverValid() {
    ByteBuffer marker = Marker.of(7, (short) 0, true, 0);

    assertThat(validate(marker, TRANSACTIONAL)).isEqualTo("UNSUPPORTED batch.attributes");
    assertThat(validate(marker, PLAIN)).isEqualTo("UNSUPPORTED batch.attributes");
  }

  @ParameterizedTest
  @EnumSource
  void everyRecordNeedsAKeyIfTheRulesSaySo(Compression compression) {
    assertThat(validate(withMiddleKey(compression, null), KEYED))
        .isEqualTo("MISSING_KEY record.key");
    assertThat(validate(withMiddleKey(compression, null), PLAIN)).isEqualTo(VALID);
    assertThat(validate(withMiddleKey(compression, new byte[0]), KEYED)).isEqualTo(VALID);
  }

  private static ByteBuffer withMiddleKey(Compression compression, byte @Nullable [] key) {
    RecordBatchBuilder builder = new RecordBatchBuilder(compression, 4000);
    builder.append(1, new byte[1], new byte[500], List.of());
    builder.append(1, key, new byte[500], List.of());
    builder.append(1, new byte[1], null, List.of());
    return builder.build();
  }

  private static String validate(ByteBuffer batch, Rules rules) {
    return new BatchValidator(1000, 4000).validate(batch, rules)
            instanceof Validation.Invalid invalid
        ? invalid.reason() + " " + invalid.field()
        : VALID;
  }
}
