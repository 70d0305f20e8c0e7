package dev.funes.http.records;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.TraceContext;
import dev.funes.broker.TraceHeaders;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.WebRequest;
import dev.funes.record.EncodedPart;
import dev.funes.record.Header;
import dev.funes.record.SchemaHeader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A record from a request.
 *
 * @param partition null to let the key select it
 * @param origins of the parts that were decoded, as JSON
 */
@SuppressWarnings("ArrayRecordComponent") // The bytes are not copied, and records are not compared.
record NewRecord(
    @Nullable Integer partition,
    long timestampMillis,
    byte @Nullable [] key,
    byte @Nullable [] value,
    List<Header> headers,
    Map<SchemaHeader, String> origins) {
  /** The most records in one request. */
  static final int COUNT_MAX = 10_000;

  /** A batch copies the headers of the query for each record, before it checks the total size. */
  private static final int QUERY_HEADERS_MAX = 100;

  private static final String CONTENT_TYPE = "content-type";

  NewRecord(
      @Nullable Integer partition,
      long timestampMillis,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<Header> headers) {
    this(partition, timestampMillis, key, value, headers, Map.of());
  }

  /** Reads what the query says about the records of a request. The result has no value. */
  static NewRecord ofQuery(WebRequest request, long nowMillis) {
    request.allowQuery("key", "partition", "header", "timestamp", "encode", "encodeKey", "message");
    return new NewRecord(
        request
            .query("partition")
            .map(text -> (int) WebRequest.number("partition", text, 0, Integer.MAX_VALUE))
            .orElse(null),
        request.query("timestamp").map(text -> timestamp(text, nowMillis)).orElse(nowMillis),
        request.query("key").map(NewRecord::utf8).orElse(null),
        null,
        headers(request.queryAll("header")));
  }

  static void requireCount(int count) {
    if (count == 0) {
      throw HttpProblem.invalid("body", "the body has no records");
    }
    if (count > COUNT_MAX) {
      throw new HttpProblem(
          413,
          ErrorCode.BATCH_TOO_LARGE.name(),
          "a request may have at most " + COUNT_MAX + " records",
          "body",
          COUNT_MAX);
    }
  }

  NewRecord withKey(byte[] bytes) {
    return new NewRecord(partition, timestampMillis, bytes, value, headers, origins);
  }

  NewRecord withValue(byte[] bytes) {
    return new NewRecord(partition, timestampMillis, key, bytes, headers, origins);
  }

  NewRecord withSchemaHeader(SchemaHeader which, EncodedPart part) {
    return new NewRecord(
        partition, timestampMillis, key, value, which.update(headers, part), origins);
  }

  /** Adds a content-type header, unless the record has one. */
  NewRecord withContentType(String type) {
    if (headers.stream().anyMatch(header -> header.name().equalsIgnoreCase(CONTENT_TYPE))) {
      return this;
    }
    return withHeader(new Header(CONTENT_TYPE, utf8(type)));
  }

  NewRecord withHeader(Header header) {
    List<Header> more = new ArrayList<>(headers);
    more.add(header);
    return new NewRecord(partition, timestampMillis, key, value, more, origins);
  }

  /** A record that has a trace context keeps it. */
  NewRecord withTrace(TraceContext context) {
    return new NewRecord(
        partition,
        timestampMillis,
        key,
        value,
        TraceHeaders.with(TraceHeaders.withConverted(headers), context),
        origins);
  }

  static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static long timestamp(String text, long nowMillis) {
    return QueryTimes.parse(text, nowMillis)
        .orElseThrow(() ->
            HttpProblem.invalid(
                "timestamp",
                "timestamp must be milliseconds since the epoch or an ISO 8601 time from 1970 on, was '%s'"
                    .formatted(text)));
  }

  private static List<Header> headers(List<String> texts) {
    if (texts.size() > QUERY_HEADERS_MAX) {
      String message = "header may be given at most " + QUERY_HEADERS_MAX + " times";
      throw HttpProblem.of(
          BrokerErrors.overLimit(ErrorCode.LIMIT_EXCEEDED, "header", message, QUERY_HEADERS_MAX));
    }
    return texts.stream().map(NewRecord::header).toList();
  }

  private static Header header(String text) {
    int equals = text.indexOf('=');
    if (equals < 1) {
      throw HttpProblem.invalid("header", "header must be name=value, was '" + text + "'");
    }
    return new Header(text.substring(0, equals), utf8(text.substring(equals + 1)));
  }
}
