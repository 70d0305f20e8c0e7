package dev.funes.http.records;

import dev.funes.broker.ListenerContext;
import dev.funes.http.web.EventStream;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.security.Operation;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Sends records as server-sent events until the client leaves. Thread-safe. */
final class TailRoute implements HttpRoute.Handler {
  static final int TAILS_MAX = 256;

  /** With more partitions, a cursor would be much longer than a typical record. */
  private static final int RECORD_ID_PARTITIONS_MAX = 64;

  private static final long POSITION_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final String LAST_EVENT_ID = "Last-Event-ID";

  private final ListenerContext node;
  private final CursorCodec cursors;
  private final ConcurrencyLimit followers;

  TailRoute(ListenerContext node, CursorCodec cursors, ConcurrencyLimit followers) {
    this.node = node;
    this.cursors = cursors;
    this.followers = followers;
  }

  @Override
  public WebResponse handle(WebRequest request) {
    request.allowQuery(
        "partition", "from", "group", "filter", "truncate", "decode", "cursor", "isolation");
    TopicAccess topic = TopicAccess.require(node.broker(), request, Operation.READ);
    RecordQueryOptions options = RecordQueryOptions.of(topic, null);
    OffsetSelection selection = select(topic);
    Runnable release = followers.take(ConcurrencyLimit.Client.of(request.context()), Duration.ZERO);
    return new WebResponse.Events(events -> {
      try (CursorFollower follower =
          new CursorFollower(selection.topic(), selection.cursor(), options.filter())) {
        send(topic, follower, options, events);
      } finally {
        release.run();
      }
    });
  }

  private OffsetSelection select(TopicAccess topic) {
    WebRequest request = topic.request();
    String lastId = request.header(LAST_EVENT_ID).orElse("");
    String field = lastId.isEmpty() ? "cursor" : LAST_EVENT_ID;
    String text = lastId.isEmpty() ? request.query("cursor").orElse("") : lastId;
    if (text.isEmpty()) {
      QueryPosition from =
          request.query("group").isPresent() ? QueryPosition.start() : QueryPosition.end();
      return OffsetSelection.start(topic, from, node.clock().millis());
    }
    ReadCursor cursor = cursors.parse(field, text);
    if (!cursor.isOpen()) {
      throw HttpProblem.invalid(
          field, field + " must be from a read with order=oldest and no until");
    }
    return OffsetSelection.resume(topic, field, cursor);
  }

  private void send(
      TopicAccess topic, CursorFollower follower, RecordQueryOptions options, EventStream events) {
    AtomicBoolean closed = new AtomicBoolean();
    events.whenClosed(() -> closed.set(true));
    boolean unreported = true;
    long positionNanos = System.nanoTime();
    while (!closed.get()) {
      if (unreported && System.nanoTime() - positionNanos >= 0) {
        if (!events.send("position", cursors.format(follower.cursor()), Map.of())) {
          return;
        }
        unreported = false;
        positionNanos = System.nanoTime() + POSITION_NANOS;
      }
      FetchedChunk chunk = follower.next(POSITION_NANOS);
      if (chunk == null) {
        continue;
      }
      boolean withIds = follower.partitionCount() <= RECORD_ID_PARTITIONS_MAX;
      long reported = -1;
      Iterator<RecordJson> records = options.json(topic, chunk.partition(), chunk.records());
      while (records.hasNext()) {
        RecordJson record = records.next();
        follower.advance(chunk.partition(), record.offset() + 1);
        String id = withIds ? cursors.format(follower.cursor()) : null;
        if (!events.send("record", id, record.fields())) {
          return;
        }
        reported = withIds ? record.offset() + 1 : -1;
      }
      follower.advance(chunk.partition(), chunk.nextOffset());
      unreported = reported != chunk.nextOffset();
    }
  }
}
