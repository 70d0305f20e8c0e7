package dev.funes.amqp.channel;

import dev.funes.amqp.wire.ReplyCode;
import dev.funes.broker.quota.LargeRequests;
import dev.funes.gateway.Disposition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/** What a channel in transaction mode has sent since its last commit or rollback. */
final class ChannelTransaction {

  final Queue<BasicPublish> publishes = new ArrayDeque<>();
  final Map<Disposition, List<UnackedDeliveries.Entry>> acknowledged =
      new EnumMap<>(Disposition.class);

  private final int bytesMax;
  private long heapBytes;

  /** One large message does not count, so that a transaction can hold any message. */
  private long largestBytes;

  ChannelTransaction(int bytesMax) {
    this.bytesMax = bytesMax;
  }

  void add(BasicPublish publish) {
    if (publish.heapBytes() >= LargeRequests.BYTES_MIN) {
      largestBytes = Math.max(largestBytes, publish.heapBytes());
    }
    count(publish.heapBytes());
    publishes.add(publish);
  }

  void add(List<UnackedDeliveries.Entry> entries, Disposition disposition) {
    acknowledged.computeIfAbsent(disposition, _ -> new ArrayList<>()).addAll(entries);
  }

  long heapBytes() {
    return heapBytes;
  }

  void clear() {
    publishes.clear();
    acknowledged.clear();
    heapBytes = 0;
    largestBytes = 0;
  }

  private void count(long bytes) {
    heapBytes += bytes;
    if (heapBytes - largestBytes > bytesMax) {
      throw ReplyCode.PRECONDITION_FAILED.error(
          "a transaction must hold at most %d bytes (connection-bytes-max)".formatted(bytesMax));
    }
  }
}
