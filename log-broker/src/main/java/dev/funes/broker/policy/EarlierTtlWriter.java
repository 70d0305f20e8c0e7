package dev.funes.broker.policy;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.CatalogApi;
import dev.funes.broker.Policies;
import dev.funes.broker.QueueLookup;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogResult;
import dev.funes.proto.v1.ChangePoliciesRequest;
import dev.funes.proto.v1.Queue;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Stores in each queue the time to live that its policies have defined so far, before a change of
 * the policies replaces it. What it stores is true even if that change then fails, so the two need
 * not be atomic. Thread-safe.
 */
record EarlierTtlWriter(CatalogApi catalog, QueueLookup queues, InstantSource clock) {
  private static final int BATCH_QUEUES_MAX = 200;
  private static final int CONFLICTS_MAX = 10;

  /** The request must be valid. */
  CompletableFuture<Void> prepareFor(ChangePoliciesRequest request) {
    Policies before = queues.policies();
    Policies after = before.with(request);
    List<Queue> affected =
        queues.affectedBy(before, after).stream()
            .filter(queue -> PolicyTtls.current(queue) != PolicyTtls.current(after.applyTo(queue)))
            .toList();
    return write(affected, 0);
  }

  private CompletableFuture<Void> write(List<Queue> remaining, int conflicts) {
    if (remaining.isEmpty()) {
      return completedFuture(null);
    }
    if (conflicts == CONFLICTS_MAX) {
      throw new BrokerException(
          BrokerErrors.unavailable("the queues that the policies apply to keep changing"));
    }
    Catalog current = catalog.current();
    CatalogChange change = CatalogChange.NONE;
    int count = 0;
    int bytes = 0;
    while (count < Math.min(remaining.size(), BATCH_QUEUES_MAX)
        && bytes < CatalogChange.VALUE_BYTES_MAX) {
      Queue queue = remaining.get(count++);
      CatalogEntry entry = current.get(queue.getQueueId());
      if (entry != null) {
        byte[] value =
            PolicyTtls.withEarlier(parse(entry), PolicyTtls.current(queue), clock.millis())
                .toByteArray();
        bytes += value.length;
        change = change.put(entry.key(), entry.version(), value);
      }
    }
    List<Queue> rest = remaining.subList(count, remaining.size());
    return change.steps().isEmpty()
        ? write(rest, 0)
        : catalog
            .change(change)
            .thenCompose(result ->
                result instanceof CatalogResult.Changed
                    ? write(rest, 0)
                    : write(remaining, conflicts + 1));
  }

  private static Queue parse(CatalogEntry entry) {
    try {
      return Queue.parseFrom(entry.value());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot read the catalog entry " + entry.key(), e);
    }
  }
}
