/**
 * Microbenchmarks of the produce and fetch paths, one class per step.
 *
 * <p>They measure the time and allocation ({@code -prof gc}) of a step in isolation, not cluster
 * throughput. Two benchmarks need package-private access and are in {@code dev.funes.log} and
 * {@code dev.funes.replication.apply}.
 */
@NullMarked
package dev.funes.benchmarks;

import org.jspecify.annotations.NullMarked;
