package dev.funes.broker.audit;

import dev.funes.broker.AuditLog;
import dev.funes.broker.BrokerConnection;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.RequestContext;
import dev.funes.broker.audit.AuditEvent.Kind;
import dev.funes.security.Operation;
import dev.funes.security.Principal;
import dev.funes.security.Resource;
import dev.funes.security.ResourceType;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An audit log that a thread of its own writes to a file. If writing fails, the node keeps serving:
 * the thread logs an error, counts the lost events, and reopens the file for the next ones.
 */
public final class FileAuditLog implements AuditLog, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FileAuditLog.class);

  private static final int FLUSH_MILLIS = 250;
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);

  private final AuditFile file;
  private final AuditQueue queue;
  private final CountDownLatch closing = new CountDownLatch(1);
  private final Thread writer =
      Thread.ofPlatform().name("funes-audit").daemon().unstarted(this::run);
  private boolean failing;

  /** Events wait in memory until {@link #start}. */
  public FileAuditLog(Path path, InstantSource clock) {
    this(new AuditFile(path, AuditFile.BYTES_MAX), clock);
  }

  FileAuditLog(AuditFile file, InstantSource clock) {
    this.file = file;
    this.queue = new AuditQueue(clock);
  }

  /** Opens the file and starts the thread; throws if the path is unusable. */
  public void start() throws IOException {
    try {
      file.open();
    } catch (IOException e) {
      closeFile();
      throw new IOException(
          "cannot use the audit log %s (security.audit-log): %s".formatted(file.path(), reason(e)),
          e);
    }
    writer.start();
  }

  @Override
  public void authenticated(BrokerConnection connection, String mechanism, Principal principal) {
    add(Kind.AUTHENTICATED, principal.name(), connection, mechanism, "", "ok", "", "");
  }

  @Override
  public void rejected(BrokerConnection connection, String mechanism, String user, String reason) {
    add(
        Kind.REJECTED,
        user,
        connection,
        mechanism,
        "",
        ErrorCode.UNAUTHENTICATED.name(),
        reason,
        "");
  }

  @Override
  public void denied(RequestContext context, Operation operation, Resource resource, String role) {
    add(
        Kind.DENIED,
        context,
        operation.name(),
        resource,
        ErrorCode.PERMISSION_DENIED.name(),
        "",
        role);
  }

  @Override
  public void adminCall(
      RequestContext context,
      String call,
      Resource resource,
      String detail,
      String result,
      String role) {
    add(Kind.ADMIN, context, call, resource, result, detail, role);
  }

  /** Writes and fsyncs the waiting events, including the counts of repeats. */
  @Override
  public void close() {
    closing.countDown();
    try {
      if (writer.isAlive() && !writer.join(CLOSE_WAIT)) {
        LOG.warn("the last events may be missing from the audit log {}", file.path());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void add(
      Kind kind,
      RequestContext context,
      String action,
      Resource resource,
      String result,
      String detail,
      String role) {
    String type = resource.type().name().toLowerCase(Locale.ROOT);
    String name = resource.type() == ResourceType.CLUSTER ? type : type + ":" + resource.name();
    add(kind, context.principal().name(), context.connection(), action, name, result, detail, role);
  }

  private void add(
      Kind kind,
      String principal,
      BrokerConnection from,
      String action,
      String resource,
      String result,
      String detail,
      String role) {
    queue.add(
        new AuditEvent(
            kind, principal, from.host(), from.listener(), action, resource, result, detail, role));
  }

  private void run() {
    boolean last = false;
    while (!last) {
      try {
        last = closing.await(FLUSH_MILLIS, TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        last = true;
      }
      flush(last);
    }
    closeFile();
  }

  /** Only one thread at a time may call. */
  void flush(boolean last) {
    List<AuditLine> lines = queue.take(last);
    if (lines.isEmpty()) {
      return;
    }
    try {
      file.open();
      for (AuditLine line : lines) {
        file.append(line.encode());
      }
      file.fsync();
      if (failing) {
        LOG.info("the audit log {} is writable again", file.path());
      }
      failing = false;
    } catch (IOException | RuntimeException e) {
      lines.forEach(queue::lost); // Without the fsync, none of them is known to be durable.
      if (!failing) {
        LOG.error(
            "cannot write the audit log {}: {}. Events are dropped and counted until it is"
                + " writable again",
            file.path(),
            reason(e));
      }
      failing = true;
      closeFile();
    }
  }

  private void closeFile() {
    try {
      file.close();
    } catch (IOException e) {
      LOG.warn("failed to close the audit log {}: {}", file.path(), reason(e));
    }
  }

  private static String reason(Exception e) {
    return e instanceof FileSystemException f && f.getReason() == null
        ? e.getClass().getSimpleName().replace("Exception", "") + " " + f.getFile()
        : String.valueOf(e.getMessage());
  }
}
