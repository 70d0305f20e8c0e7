package dev.funes.broker.group.classic;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Responses that are decided but not sent, and whether the record must be stored before them. */
final class PendingResponses {
  /** A response and the request that waits for it. */
  record Response<T>(CompletableFuture<T> request, T value) {
    void send() {
      request.complete(value);
    }
  }

  private final List<Response<?>> responses = new ArrayList<>();
  private boolean changed;

  <T> void add(CompletableFuture<T> request, T value) {
    responses.add(new Response<>(request, value));
  }

  void recordChanged() {
    changed = true;
  }

  /** True if the record has changed since the last {@link #take}. */
  boolean isRecordChanged() {
    return changed;
  }

  List<Response<?>> take() {
    List<Response<?>> taken = List.copyOf(responses);
    responses.clear();
    changed = false;
    return taken;
  }
}
