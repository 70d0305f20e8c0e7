package dev.funes.broker.quota;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * The body of a message that waits in the {@link Spool} before it is published. One thread adds its
 * parts and loads it, and any thread may close it.
 */
public final class SpooledBody implements AutoCloseable {
  /** Smaller parts are packed into arrays of at least this size. */
  static final int PACK_BYTES = 32 << 10;

  private final SpoolAccount account;
  private final Queue<SpoolAccount.Bytes> parts = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Void> turn = new CompletableFuture<>();
  private volatile LargeRequests.@Nullable Reservation memory;
  private @Nullable ByteArrayOutputStream pack;
  private int length;

  public SpooledBody(SpoolAccount account) {
    this.account = account;
  }

  /** Appends an array, which must not change afterwards. */
  public void add(byte[] part) {
    length += part.length;
    if (pack == null && part.length >= PACK_BYTES) {
      parts.add(account.hold(part));
      return;
    }
    ByteArrayOutputStream open = pack == null ? new ByteArrayOutputStream() : pack;
    open.writeBytes(part);
    pack = open.size() < PACK_BYTES ? open : null;
    if (pack == null) {
      parts.add(account.hold(open.toByteArray()));
    }
  }

  public int length() {
    return length;
  }

  /** What is not in the spool. */
  public int heapBytes() {
    return pack == null ? 0 : pack.size();
  }

  /**
   * Reads the body back, once. A large one waits for memory, which it keeps until {@link #close},
   * and completes on another thread.
   */
  public CompletableFuture<byte[]> load() {
    if (length < LargeRequests.BYTES_MIN) {
      turn.complete(null);
      return turn.thenApply(_ -> read());
    }
    LargeRequests.Reservation reserved =
        account
            .spool()
            .loads
            .reserve(
                length,
                new LargeRequests.Reader() {
                  @Override
                  public void granted() {
                    turn.complete(null);
                  }

                  @Override
                  public void overdue() {} // No client takes part in the read.
                });
    memory = reserved;
    return turn.thenApplyAsync(
        _ -> {
          reserved.received();
          return read();
        },
        Thread::startVirtualThread);
  }

  @Override
  public void close() {
    turn.cancel(false);
    parts.forEach(SpoolAccount.Bytes::close);
    LargeRequests.Reservation reserved = memory;
    if (reserved != null) {
      reserved.close();
    }
  }

  private byte[] read() {
    if (parts.size() == 1 && pack == null) {
      return parts.element().take();
    }
    ByteBuffer body = ByteBuffer.allocate(length);
    parts.forEach(part -> body.put(part.take()));
    if (pack != null) {
      body.put(pack.toByteArray());
    }
    return body.array();
  }
}
