package dev.funes.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MarkerTest {

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aMarkerHasTheBytesOfKafkasControlBatch(boolean commit) {
    EndTransactionMarker end =
        new EndTransactionMarker(commit ? ControlRecordType.COMMIT : ControlRecordType.ABORT, 0);
    ByteBuffer kafka =
        MemoryRecords.withEndTransactionMarker(0, 1234, -1, 7, (short) 3, end).buffer();

    ByteBuffer marker = Marker.of(7, (short) 3, commit, 1234);

    assertThat(marker).isEqualTo(kafka);
    assertThat(marker.remaining()).isEqualTo(Marker.BYTES);
    assertThat(Marker.commits(RecordBatch.at(marker, 0))).isEqualTo(commit);
  }

  @Test
  void anotherBatchIsNotAMarker() {
    RecordBatch batch = RecordBatch.at(TestBatches.small(Compression.NONE), 0);

    assertThatThrownBy(() -> Marker.commits(batch)).isInstanceOf(InvalidBatchException.class);
  }
}
