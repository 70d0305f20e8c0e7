package dev.funes.security.token;

import dev.funes.security.tls.TlsFileException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The keys of a local JWKS file. */
final class KeyFile implements KeySource {
  private static final Logger LOG = LoggerFactory.getLogger(KeyFile.class);

  private final KeySettings settings;
  private volatile List<SigningKey> keys;
  private volatile @Nullable String problem;
  private String text;

  /** Throws {@link TlsFileException} unless the file has a usable key. */
  KeyFile(KeySettings settings) {
    this.settings = settings;
    try {
      this.text = KeySets.read(settings.file());
      this.keys = KeySets.parse(text, settings.file().toString(), settings);
      if (keys.isEmpty()) {
        throw KeySets.noUsableKey(settings);
      }
    } catch (KeySetException e) {
      throw new TlsFileException(settings.file(), String.valueOf(e.getMessage()));
    }
  }

  @Override
  public List<SigningKey> keys() {
    return keys;
  }

  @Override
  public Optional<String> problem() {
    return Optional.ofNullable(problem);
  }

  @Override
  public synchronized void poll() {
    try {
      String read = KeySets.read(settings.file());
      if (!read.equals(text)) {
        keys = KeySets.parse(read, settings.file().toString(), settings);
        text = read;
        LOG.info("reloaded {}; usable token keys: {}", settings.file(), keys.size());
      }
      problem = null;
    } catch (KeySetException e) {
      String found = settings.file() + " " + e.getMessage();
      if (!found.equals(problem)) {
        LOG.warn("keeping the previous token keys: {}", found);
      }
      problem = found;
    }
  }

  @Override
  public CompletableFuture<Boolean> refresh() {
    poll();
    return CompletableFuture.completedFuture(true);
  }
}
