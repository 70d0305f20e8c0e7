package dev.funes.chaos.workload;

import dev.funes.client.ClientConfig;
import dev.funes.client.TopicPartition;
import dev.funes.record.Compression;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * The bursts of a {@link BulkLoad}: each fills one large batch. The records are large, because the
 * checks keep every record's identity in memory but not its value.
 */
final class BulkBursts implements BurstPlan {
  private static final int VALUE_BYTES_MIN = 8 << 10;
  private static final int VALUE_BYTES_MAX = 64 << 10;

  /** More than one, so that a retried batch can have another one behind it. */
  private static final int IN_FLIGHT_MAX = 3;

  /** Long enough to hand a whole burst to the producer. */
  private static final Duration LINGER = Duration.ofMillis(20);

  private final BulkLoad load;
  private final int[] partitions;
  private final ClientPace pace;

  /**
   * @param all the partitions of the workload, in the order that numbers them
   */
  BulkBursts(BulkLoad load, List<TopicPartition> all, ClientPace pace) {
    this.load = load;
    this.partitions =
        IntStream.range(0, all.size())
            .filter(number -> all.get(number).topic().equals(load.topic()))
            .toArray();
    this.pace = pace;
  }

  @Override
  public int nextPartition(SplittableRandom random) {
    return partitions[random.nextInt(partitions.length)];
  }

  /** Sizes are arbitrary, so that batches start and end anywhere in a file system block. */
  @Override
  public int[] awaitNext(SplittableRandom random, BooleanSupplier stopped) {
    int bytes = random.nextInt(BulkLoad.BATCH_BYTES_MIN, load.batchBytesMax() + 1);
    IntStream.Builder sizes = IntStream.builder();
    int left = bytes;
    while (left > VALUE_BYTES_MAX && load.batchBytesMax() <= BulkLoad.SHARED_BYTES_MAX) {
      int size = random.nextInt(VALUE_BYTES_MIN, VALUE_BYTES_MAX - VALUE_BYTES_MIN);
      sizes.add(size);
      left -= size;
    }
    sizes.add(left);
    pace.await(bytes, stopped);
    return sizes.build().toArray();
  }

  @Override
  public int inFlightMax() {
    return IN_FLIGHT_MAX;
  }

  /** A batch holds the largest burst, with a margin for the record headers. */
  @Override
  public ClientConfig.Builder configure(ClientConfig.Builder config) {
    return config
        .batchBytes(Math.min(load.batchBytesMax(), BulkLoad.SHARED_BYTES_MAX) + VALUE_BYTES_MAX)
        .bufferBytes(Math.max(16L << 20, 8L * load.batchBytesMax()))
        .linger(LINGER)
        .compression(Compression.NONE);
  }
}
