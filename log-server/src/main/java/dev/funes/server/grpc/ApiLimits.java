package dev.funes.server.grpc;

import dev.funes.record.RecordBatch;

/**
 * The limits that a node applies to client requests. Each component corresponds to a key under
 * {@code limits} in the configuration file. A request that exceeds a size limit is rejected before
 * anything is written, with an error that names the limit.
 *
 * @param recordBytesMax the maximum size of a record (key, value and headers); at least 1,024
 * @param batchBytesMax the maximum size of a record batch as sent; at least {@code recordBytesMax}.
 *     Nodes accept at most {@link RecordBatch#BYTES_MAX}.
 * @param connectionBytesMax the maximum bytes of produce requests in flight on one connection; at
 *     least {@code batchBytesMax} or 4 MiB, whichever is less. At the limit, the node stops reading
 *     from the connection.
 * @param connectionStreamsMax the maximum number of concurrent calls on one connection
 * @param connectionsMax the maximum number of client connections. Calls on further connections are
 *     rejected with a retry delay.
 * @param inFlightBytesMax the maximum bytes of produce requests in flight on all connections; at
 *     least {@code batchBytesMax} or 4 MiB, whichever is less. At the limit, the node reads new
 *     requests only as others complete. Small requests may exceed the limit by 25%. Requests that
 *     other nodes forward have a separate budget of the same size.
 * @param fetchBytesMax the maximum bytes of fetch responses buffered for slow consumers. Above the
 *     limit, every stream receives only small chunks.
 */
public record ApiLimits(
    int recordBytesMax,
    int batchBytesMax,
    int connectionBytesMax,
    int connectionStreamsMax,
    int connectionsMax,
    long inFlightBytesMax,
    long fetchBytesMax) {

  /** The limits of a node whose configuration file sets none. */
  public static final ApiLimits DEFAULTS =
      new ApiLimits(
          RecordBatch.BYTES_MAX, RecordBatch.BYTES_MAX, 8 << 20, 100, 2_000, 16L << 20, 64L << 20);

  /**
   * Validates the limits.
   *
   * @throws IllegalArgumentException if a limit is below its minimum
   */
  public ApiLimits {
    requireAtLeast("recordBytesMax", recordBytesMax, 1_024);
    requireAtLeast("batchBytesMax", batchBytesMax, recordBytesMax);
    int unsplitBytesMax = Math.min(batchBytesMax, RecordBatch.UNSPLIT_BYTES_MAX);
    requireAtLeast("connectionBytesMax", connectionBytesMax, unsplitBytesMax);
    requireAtLeast("connectionStreamsMax", connectionStreamsMax, 1);
    requireAtLeast("connectionsMax", connectionsMax, 1);
    requireAtLeast("inFlightBytesMax", inFlightBytesMax, unsplitBytesMax);
    requireAtLeast("fetchBytesMax", fetchBytesMax, 1);
  }

  /** Returns a copy with a different {@link #recordBytesMax()} and {@link #batchBytesMax()}. */
  public ApiLimits withSizes(int recordBytes, int batchBytes) {
    return new ApiLimits(
        recordBytes,
        batchBytes,
        connectionBytesMax,
        connectionStreamsMax,
        connectionsMax,
        inFlightBytesMax,
        fetchBytesMax);
  }

  /** Returns a copy with a different {@link #connectionsMax()}. */
  public ApiLimits withConnectionsMax(int other) {
    return new ApiLimits(
        recordBytesMax,
        batchBytesMax,
        connectionBytesMax,
        connectionStreamsMax,
        other,
        inFlightBytesMax,
        fetchBytesMax);
  }

  /**
   * Returns a copy with a different {@link #connectionBytesMax()}, {@link #inFlightBytesMax()} and
   * {@link #fetchBytesMax()}.
   */
  public ApiLimits withBytes(int connectionBytes, long inFlightBytes, long fetchBytes) {
    return new ApiLimits(
        recordBytesMax,
        batchBytesMax,
        connectionBytes,
        connectionStreamsMax,
        connectionsMax,
        inFlightBytes,
        fetchBytes);
  }

  private static void requireAtLeast(String name, long value, long min) {
    if (value < min) {
      throw new IllegalArgumentException(name + " must be " + min + " or more, was " + value);
    }
  }
}
