package dev.funes.broker.transaction;

import dev.funes.broker.Enlister;
import dev.funes.broker.TransactionalProducer;
import dev.funes.cluster.PartitionId;
import java.util.concurrent.CompletableFuture;

/** Implements {@link Enlister}. */
public final class Enlistments implements Enlister {
  @Override
  public CompletableFuture<Long> enlist(
      TransactionalProducer producer, PartitionId partition, boolean adds) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<Long> enlist(
      TransactionalProducer producer, String group, boolean adds) {
    throw new UnsupportedOperationException();
  }
}
