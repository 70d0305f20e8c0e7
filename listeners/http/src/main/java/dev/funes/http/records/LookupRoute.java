package dev.funes.http.records;

import com.google.protobuf.ByteString;
import dev.funes.broker.ListenerContext;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.LookUpKeyRequest;
import dev.funes.proto.v1.LookUpKeyResponse;
import dev.funes.record.LogRecord;
import dev.funes.security.Operation;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds the last record of a key. Thread-safe. */
record LookupRoute(ListenerContext node) implements HttpRoute.Handler {
  private static final Duration SEARCH_MAX = Duration.ofSeconds(10);

  private record Answer(@Nullable Map<String, Object> record, @Nullable String next) {}

  @Override
  public WebResponse handle(WebRequest request) {
    request.allowQuery("key", "keyBase64", "partition", "at", "cursor", "truncate", "decode");
    LookUpKeyRequest.Builder lookup = parse(request);
    TopicAccess topic = TopicAccess.require(node.broker(), request, Operation.READ);
    RecordQueryOptions options = RecordQueryOptions.of(topic, null);
    QuotaDelay.await(request, request.context().fetchThrottle());
    long started = System.nanoTime();
    LookUpKeyResponse found;
    do {
      found =
          request.call(() ->
              node.broker()
                  .traces()
                  .lookUpKey(request.context(), lookup.build())
                  .thenApply(request.responseMemory()::admit));
      lookup.setCursor(found.getCursor());
    } while (found.hasCursor() && System.nanoTime() - started < SEARCH_MAX.toNanos());
    if (!found.getOpenTransaction().isEmpty()) {
      throw PartitionEnds.stillOpen(found.getOpenTransaction());
    }
    return switch (found.getOutcomeCase()) {
      case RECORD -> {
        List<LogRecord> records = List.of(RecordJson.plain(found.getRecord()));
        yield WebResponse.json(
            new Answer(options.json(topic, found.getPartition(), records).next().fields(), null));
      }
      case CURSOR ->
          WebResponse.json(
              202,
              new Answer(
                  null,
                  Base64.getUrlEncoder()
                      .withoutPadding()
                      .encodeToString(found.getCursor().toByteArray())));
      case REMOVED ->
          throw new HttpProblem(410, "OFFSET_OUT_OF_RANGE", found.getRemoved(), "at", 0);
      case OUTCOME_NOT_SET ->
          throw new HttpProblem(
              404, "UNKNOWN_KEY", "the key has no value in topic " + topic.name(), "key", 0);
    };
  }

  private LookUpKeyRequest.Builder parse(WebRequest request) {
    Optional<ByteString> text = request.query("key").map(ByteString::copyFromUtf8);
    Optional<ByteString> bytes = base64(request, "keyBase64");
    if (text.isPresent() == bytes.isPresent()) {
      throw HttpProblem.invalid("key", "the request needs exactly one of key and keyBase64");
    }
    var lookup =
        LookUpKeyRequest.newBuilder()
            .setTopic(request.path("topic"))
            .setKey(text.orElseGet(bytes::orElseThrow));
    base64(request, "cursor").ifPresent(lookup::setCursor);
    if (request.query("partition").isPresent()) {
      lookup.setPartition((int) request.queryLong("partition", 0, Integer.MAX_VALUE, 0));
    }
    return switch (QueryPosition.parse(
        "at", request.query("at").orElse("end"), node.clock().millis())) {
      case QueryPosition.Start() -> lookup.setOffset(0);
      case QueryPosition.Offset(long offset) -> lookup.setOffset(offset);
      case QueryPosition.Time(long millis) -> lookup.setTimestampMillis(millis);
      case QueryPosition.BeforeEnd(long records) ->
          records == 0 ? lookup : lookup.setRecordsBeforeEnd(records);
    };
  }

  /** Accepts the standard and the URL-safe alphabet. */
  private static Optional<ByteString> base64(WebRequest request, String name) {
    return request
        .query(name)
        .map(text -> TraceRoute.base64(name, text.replace('-', '+').replace('_', '/')));
  }
}
