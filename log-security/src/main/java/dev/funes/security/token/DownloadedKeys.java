package dev.funes.security.token;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys at a JWKS URL. One download runs at a time, on a thread of its own. The last good
 * response is saved in {@link KeySettings#file}, for a node that starts during an outage.
 */
final class DownloadedKeys implements KeySource {
  private static final Logger LOG = LoggerFactory.getLogger(DownloadedKeys.class);

  /** Anyone can send a token with an unknown key, so this pause protects the provider. */
  static final Duration PAUSE = Duration.ofSeconds(3);

  static final int WAITING_MAX = 1_024;

  private final KeySettings settings;
  private final JwksUrl url;
  private final Duration timeout;
  private final LongSupplier nanoTime;
  private volatile List<SigningKey> keys = List.of();
  private volatile @Nullable String problem;
  private volatile boolean closed;

  /** Keeps a download from writing to the data directory of a node that has stopped. */
  private final Object saving = new Object();

  // Used only by the running download.
  private @Nullable String text;
  private @Nullable String savedText;

  // Guarded by this.
  private final List<CompletableFuture<Boolean>> waiting = new ArrayList<>();
  private boolean running;
  private long lastEndNanos;

  /** Downloads nothing before the first call of {@link #poll} or {@link #refresh}. */
  DownloadedKeys(KeySettings settings, JwksUrl url, Duration timeout, LongSupplier nanoTime) {
    this.settings = settings;
    this.url = url;
    this.timeout = timeout;
    this.nanoTime = nanoTime;
    this.lastEndNanos = nanoTime.getAsLong() - refreshNanos();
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
    long elapsed = nanoTime.getAsLong() - lastEndNanos;
    boolean isUrgent = problem != null || !waiting.isEmpty();
    boolean isDue = elapsed >= refreshNanos() || (isUrgent && elapsed >= PAUSE.toNanos());
    if (isDue && !running && !closed) {
      Thread.ofPlatform().name("funes-token-keys").daemon().start(this::download);
      running = true;
    }
  }

  @Override
  public synchronized CompletableFuture<Boolean> refresh() {
    if (closed || problem != null || waiting.size() >= WAITING_MAX) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    waiting.add(result);
    poll();
    return result;
  }

  @Override
  public void close() {
    synchronized (saving) {
      closed = true;
    }
    endDownload().forEach(each -> each.complete(false));
  }

  private void download() {
    try {
      String downloaded = url.download(timeout);
      use(downloaded, url.toString());
      if (problem != null) {
        LOG.info("{} is available again", url);
      }
      problem = null;
      synchronized (saving) {
        save(downloaded);
      }
    } catch (KeySetException e) {
      if (text == null && problem == null) {
        useSavedCopy();
      }
      String found = url + " " + e.getMessage();
      if (!found.equals(problem)) {
        LOG.warn("keeping the previous {} token keys: {}", keys.size(), found);
      }
      problem = found;
    } finally {
      boolean succeeded = problem == null;
      endDownload().forEach(each -> each.complete(succeeded));
    }
  }

  /** Returns the waiting logins, which must continue outside the lock. */
  private synchronized List<CompletableFuture<Boolean>> endDownload() {
    running = false;
    lastEndNanos = nanoTime.getAsLong();
    List<CompletableFuture<Boolean>> logins = List.copyOf(waiting);
    waiting.clear();
    return logins;
  }

  private void use(String keySet, String origin) throws KeySetException {
    if (!keySet.equals(text)) {
      keys = KeySets.parse(keySet, origin, settings);
      text = keySet;
      LOG.info("read {}; usable token keys: {}", origin, keys.size());
    }
  }

  private void useSavedCopy() {
    try {
      use(KeySets.read(settings.file()), settings.file().toString());
    } catch (KeySetException e) {
      LOG.info("no saved token keys: {} {}", settings.file(), e.getMessage());
    }
  }

  private void save(String keySet) {
    if (closed || keySet.equals(savedText)) {
      return;
    }
    Path temporary = Path.of(settings.file() + ".tmp");
    try {
      Files.writeString(temporary, keySet, CREATE, TRUNCATE_EXISTING, SYNC);
      Files.move(temporary, settings.file(), StandardCopyOption.ATOMIC_MOVE);
      savedText = keySet;
    } catch (IOException e) {
      LOG.warn("cannot save the token keys in {}: {}", settings.file(), e.toString());
    }
  }

  private long refreshNanos() {
    return TimeUnit.MILLISECONDS.toNanos(url.refreshMillis());
  }
}
