package dev.funes.security.token;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Where token keys come from. A source that fails keeps its last good keys. Thread-safe. */
sealed interface KeySource permits KeyFile, DownloadedKeys {
  List<SigningKey> keys();

  /** Why the last attempt to read the keys failed; empty if it did not. */
  Optional<String> problem();

  /** Reads the keys again if that is due. It never waits for the network. */
  void poll();

  /** Reads the keys again soon. The result is false if a valid key may still be missing. */
  CompletableFuture<Boolean> refresh();

  default void close() {}
}
