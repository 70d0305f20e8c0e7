package dev.funes.client;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The future of a sent record, which is also its callback. */
final class SentRecord extends CompletableFuture<RecordPosition> implements SendCallback {
  @Override
  public void done(@Nullable RecordPosition position, @Nullable FunesException failure) {
    if (failure == null) {
      complete(position);
    } else {
      completeExceptionally(failure);
    }
  }
}
