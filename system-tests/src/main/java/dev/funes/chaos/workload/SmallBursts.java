package dev.funes.chaos.workload;

import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** A few small records at a time, to any partition. */
final class SmallBursts implements BurstPlan {
  private static final int RECORDS_MAX = 8;
  private static final int IN_FLIGHT_MAX = 16;

  private final int partitions;
  private final int valueBytesMax;
  private final ClientPace pace;

  SmallBursts(int partitions, int valueBytesMax, ClientPace pace) {
    this.partitions = partitions;
    this.valueBytesMax = valueBytesMax;
    this.pace = pace;
  }

  @Override
  public int nextPartition(SplittableRandom random) {
    return random.nextInt(partitions);
  }

  @Override
  public int[] awaitNext(SplittableRandom random, BooleanSupplier stopped) {
    int[] sizes = new int[random.nextInt(1, RECORDS_MAX + 1)];
    Arrays.setAll(sizes, _ -> ValueSizes.bytes(random, valueBytesMax));
    pace.await(sizes.length, stopped);
    return sizes;
  }

  @Override
  public int inFlightMax() {
    return IN_FLIGHT_MAX;
  }
}
