package dev.funes.replication.apply;

import dev.funes.replication.command.AppendShared.InParts;
import dev.funes.replication.command.Command.AppendParts;
import dev.funes.replication.command.Command.BatchPart;
import dev.funes.replication.command.Outcome.Applied;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the parts of a large batch in a temporary file, so that they take no heap. Apply thread
 * only, except for {@link #isOpen}.
 *
 * <p>Invariant: no checkpoint is captured while a batch is open. A replica that restarts therefore
 * replays all of its parts.
 */
final class BatchAssembly implements AutoCloseable {
  /** An incomplete batch is discarded after this much entry time without a part. */
  static final long IDLE_MILLIS_MAX = 30_000;

  private static final Logger LOG = LoggerFactory.getLogger(BatchAssembly.class);

  /** Appends a batch. It must not keep the buffer. */
  @FunctionalInterface
  interface Destination {
    Applied append(ByteBuffer batch) throws IOException;
  }

  private final Path path;
  private volatile @Nullable FileChannel file;
  private long batchId;
  private long sizeBytes;
  private long term;
  private long timeMillis;
  private long lastPartMillis;

  BatchAssembly(Path path) {
    this.path = path;
  }

  /** Thread-safe. */
  boolean isOpen() {
    return file != null;
  }

  /** Runs for each entry, also for one without commands. */
  void enterTerm(long entryTerm) {
    if (entryTerm != term) {
      close();
      term = entryTerm;
    }
  }

  /** Runs before the commands of each entry. */
  void beginEntry(long entryTerm, long entryMillis) {
    enterTerm(entryTerm);
    timeMillis = entryMillis;
    if (timeMillis - lastPartMillis > IDLE_MILLIS_MAX) {
      close();
    }
  }

  void add(BatchPart part) throws IOException {
    if (part.position() == 0) {
      close();
      file =
          FileChannel.open(
              path,
              StandardOpenOption.CREATE,
              StandardOpenOption.TRUNCATE_EXISTING,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
      batchId = part.batchId();
      sizeBytes = 0;
    }
    FileChannel open = file;
    if (open == null || part.batchId() != batchId || part.position() != sizeBytes) {
      close();
      return;
    }
    for (ByteBuffer bytes = part.bytes().duplicate(); bytes.hasRemaining(); ) {
      sizeBytes += open.write(bytes);
    }
    lastPartMillis = timeMillis;
  }

  /** Appends the batch if it is complete, and discards it in any case. */
  Applied finish(AppendParts command, Destination destination) throws IOException {
    return use(new InParts(command.batchId(), command.sizeBytes(), true), destination);
  }

  /** Passes on the batch if it is complete. Changes to the buffer do not reach the file. */
  Applied use(InParts parts, Destination destination) throws IOException {
    FileChannel open = file;
    try (Arena arena = Arena.ofConfined()) {
      return open == null || parts.batchId() != batchId || parts.sizeBytes() != sizeBytes
          ? AppendParts.INCOMPLETE
          : destination.append(
              open.map(FileChannel.MapMode.PRIVATE, 0, sizeBytes, arena).asByteBuffer());
    } finally {
      lastPartMillis = timeMillis;
      if (parts.isLastUse()) {
        close();
      }
    }
  }

  /** Discards the open batch, if there is one. */
  @Override
  public void close() {
    FileChannel open = file;
    if (open != null) {
      file = null;
      try {
        open.close();
      } catch (IOException e) {
        LOG.warn("cannot close {}", path, e);
      }
    }
  }
}
