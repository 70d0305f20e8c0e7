package dev.funes.aws.sqs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.Receipt;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReceiptHandlesTest {
  private static final SqsQueue QUEUE = new SqsQueue(Queue.newBuilder().setQueueId(7).build());

  @Test
  void everyTruncatedOrChangedHandleIsInvalid() {
    Receipt receipt =
        Receipt.newBuilder()
            .setQueueId(7)
            .setPartition(2)
            .setOffset(1L << 40)
            .setLeaseId(9)
            .build();
    String handle = ReceiptHandles.encode(receipt);
    assertThat(ReceiptHandles.decode(handle + "\n", QUEUE)).isEqualTo(receipt);

    for (int i = 0; i < handle.length(); i++) {
      String start = handle.substring(0, i);
      String changed = start + (handle.charAt(i) == 'A' ? 'B' : 'A') + handle.substring(i + 1);
      for (String damaged : List.of(start, changed)) {
        assertThatThrownBy(() -> ReceiptHandles.decode(damaged, QUEUE))
            .hasMessageContaining("is not a receipt handle");
      }
    }
  }
}
