package dev.funes.gateway.publish;

import dev.funes.gateway.Published;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * A record in a lane.
 *
 * @param committed the result of its batch, which other records share
 * @param index its place in that batch
 */
record Queued(Outgoing record, int partition, CompletableFuture<Receipt> committed, int index) {
  /** Empty unless the record is committed. */
  Optional<Published.Position> position() {
    return committed.state() == Future.State.SUCCESS
        ? Optional.of(committed.resultNow().position(partition, index, record))
        : Optional.empty();
  }
}
