package dev.funes.http.transport;

import dev.funes.broker.BrokerErrors;
import dev.funes.http.web.ApiJson;
import dev.funes.http.web.EventStream;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.WebResponse;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One stream of server-sent events. The source runs on the request's thread. A second virtual
 * thread sends the keep-alives and ends the stream, so that neither depends on the source.
 * Thread-safe.
 */
final class EventWriter implements EventStream {
  private static final long CHECK_NANOS = 250_000_000;
  private static final byte[] KEEP_ALIVE = ": keep-alive\n\n".getBytes(StandardCharsets.UTF_8);

  private final HttpTransport transport;
  private final ResponseWriter writer;
  private final ReentrantLock writing = new ReentrantLock();

  /** Completes with the problem that ends the stream; null if there is none. */
  private final CompletableFuture<@Nullable HttpProblem> ended = new CompletableFuture<>();

  EventWriter(HttpTransport transport, ResponseWriter writer) {
    this.transport = transport;
    this.writer = writer;
  }

  /** The source runs even if the stream has already ended, so that it can release what it holds. */
  void run(WebResponse.Events events, BooleanSupplier revoked, CompletableFuture<Void> clientLeft) {
    if (!writer.startEvents()) {
      ended.complete(null);
    }
    Thread watcher = Thread.startVirtualThread(() -> watch(revoked, clientLeft));
    try {
      events.source().accept(this);
      ended.complete(null);
    } catch (RuntimeException | Error e) {
      ended.complete(HttpProblem.of(e));
    }
    LockSupport.unpark(watcher);
    HttpProblem problem = ended.join();
    writing.lock();
    try {
      if (problem == null || writer.writePart(format("problem", null, problem.document()))) {
        var _ = writer.end();
      }
    } finally {
      writing.unlock();
    }
  }

  @Override
  public boolean send(String event, @Nullable String id, Object data) {
    return write(format(event, id, data));
  }

  @Override
  public void whenClosed(Runnable action) {
    var _ = ended.thenRun(action);
  }

  private void watch(BooleanSupplier revoked, CompletableFuture<Void> clientLeft) {
    long keepAliveNanos = System.nanoTime();
    while (!ended.isDone()) {
      if (clientLeft.isDone() || transport.stopping().isDone()) {
        ended.complete(null);
      } else if (revoked.getAsBoolean()) {
        ended.complete(
            HttpProblem.of(
                BrokerErrors.unauthenticated("the credential has expired or was revoked")));
      } else if (System.nanoTime() - keepAliveNanos >= transport.limits().keepAlive().toNanos()
          && !writing.isLocked()) {
        keepAliveNanos = System.nanoTime();
        var _ = write(KEEP_ALIVE);
      } else {
        LockSupport.parkNanos(CHECK_NANOS);
      }
    }
  }

  private boolean write(byte[] bytes) {
    writing.lock();
    try {
      if (!ended.isDone() && writer.writePart(bytes)) {
        return true;
      }
    } finally {
      writing.unlock();
    }
    ended.complete(null);
    return false;
  }

  /** A line break in the JSON would end the field. Outside strings it is only white space. */
  private static byte[] format(String event, @Nullable String id, Object data) {
    byte[] json = ApiJson.write(data);
    for (int i = 0; i < json.length; i++) {
      if (json[i] == '\n' || json[i] == '\r') {
        json[i] = ' ';
      }
    }
    String fields = "event: " + event + (id == null ? "" : "\nid: " + id) + "\ndata: ";
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(fields.length() + json.length + 2);
    bytes.writeBytes(fields.getBytes(StandardCharsets.UTF_8));
    bytes.writeBytes(json);
    bytes.write('\n');
    bytes.write('\n');
    return bytes.toByteArray();
  }
}
