package dev.funes.broker;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A fetch with a single response, which may wait for records. Only partition leaders serve it. */
public interface FetchPoll extends AutoCloseable {
  /**
   * Completes with one result per partition, in order: {@link FetchResult.Batches}, which may be
   * empty, {@link FetchResult.FileBatches}, {@link FetchResult.OutOfRange} or {@link
   * FetchResult.Failed}. The code of a failure is {@link ErrorCode#NOT_LEADER} unless this node is
   * sure that it leads the partition, and {@link ErrorCode#UNAVAILABLE} if it cannot read its
   * replica.
   */
  CompletableFuture<List<FetchResult>> results();

  /**
   * Releases the results, which count against {@code fetch-bytes-max} until then. A poll that is
   * still waiting completes without batches. Any thread may call, more than once.
   */
  @Override
  void close();
}
