package dev.funes.chaos.workload;

import dev.funes.client.ClientConfig;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * Determines what an idempotent producer sends, and how fast. A burst is a run of records for one
 * partition. Not thread-safe.
 */
interface BurstPlan {

  /** Chooses the partition of the next burst, by its number in the history. */
  int nextPartition(SplittableRandom random);

  /** Waits until the next burst is due or the producer is stopped; returns its value sizes. */
  int[] awaitNext(SplittableRandom random, BooleanSupplier stopped);

  /** The most bursts that may be in flight to one partition. */
  int inFlightMax();

  /** Adds the producer settings that these bursts need. */
  default ClientConfig.Builder configure(ClientConfig.Builder config) {
    return config;
  }
}
