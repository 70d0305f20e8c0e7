package dev.funes.http.records;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.http.web.ApiJson;
import dev.funes.http.web.HttpProblem;
import dev.funes.record.Header;
import dev.funes.record.SchemaHeader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads a batch of records in the format in which they are returned. */
final class BatchBody {
  /** Checked before the body is mapped, because an object takes far more memory than its text. */
  private static final int OBJECTS_MAX = 100_000;

  private record Batch(@Nullable List<@Nullable Item> records) {}

  /** The topic and the offset are ignored, so that records that were read can be sent again. */
  private record Item(
      @Nullable String key,
      @JsonProperty("key_base64") @Nullable String keyBase64,
      @Nullable String value,
      @JsonProperty("value_base64") @Nullable String valueBase64,
      @Nullable List<@Nullable ItemHeader> headers,
      @Nullable Integer partition,
      @Nullable Long timestamp,
      @Nullable String topic,
      @Nullable Long offset,
      @Nullable JsonNode keyOrigin,
      @Nullable JsonNode valueOrigin) {}

  private record ItemHeader(
      @Nullable String name,
      @Nullable String value,
      @JsonProperty("value_base64") @Nullable String valueBase64) {}

  private BatchBody() {}

  static List<NewRecord> records(String text, NewRecord defaults) {
    if (JsonSyntax.check(text, 1) - 1 > OBJECTS_MAX) {
      String message = "a batch may have at most " + OBJECTS_MAX + " records and headers together";
      throw HttpProblem.of(
          BrokerErrors.overLimit(ErrorCode.BATCH_TOO_LARGE, "body", message, OBJECTS_MAX));
    }
    List<@Nullable Item> items =
        required("records", ApiJson.read(NewRecord.utf8(text), Batch.class).records());
    NewRecord.requireCount(items.size());
    List<NewRecord> records = new ArrayList<>();
    for (int i = 0; i < items.size(); i++) {
      String field = "records[" + i + "]";
      records.add(record(field, required(field, items.get(i)), defaults));
    }
    return records;
  }

  private static NewRecord record(String field, Item item, NewRecord defaults) {
    long timestamp = Objects.requireNonNullElse(item.timestamp(), -1L);
    if (timestamp < -1) {
      throw invalid(field + ".timestamp", "must be -1 or more");
    }
    if (item.partition() != null && item.partition() < 0) {
      throw invalid(field + ".partition", "must be 0 or more");
    }
    byte[] key = bytes(field + ".key", item.key(), item.keyBase64());
    return new NewRecord(
        item.partition() == null ? defaults.partition() : item.partition(),
        timestamp == -1 ? defaults.timestampMillis() : timestamp,
        key == null ? defaults.key() : key,
        bytes(field + ".value", item.value(), item.valueBase64()),
        headers(field, item.headers(), defaults.headers()),
        Map.of(
            SchemaHeader.KEY,
            origin(item.keyOrigin()),
            SchemaHeader.VALUE,
            origin(item.valueOrigin())));
  }

  private static String origin(@Nullable JsonNode json) {
    return json == null || json.isNull() ? "" : json.toString();
  }

  private static List<Header> headers(
      String record, @Nullable List<@Nullable ItemHeader> own, List<Header> shared) {
    if (own == null) {
      return shared;
    }
    List<Header> headers = new ArrayList<>(shared);
    for (int i = 0; i < own.size(); i++) {
      String field = record + ".headers[" + i + "]";
      ItemHeader header = required(field, own.get(i));
      headers.add(
          new Header(
              unicode(field + ".name", required(field + ".name", header.name())),
              bytes(field + ".value", header.value(), header.valueBase64())));
    }
    return headers;
  }

  private static byte @Nullable [] bytes(
      String field, @Nullable String text, @Nullable String base64) {
    if (base64 == null) {
      return text == null ? null : NewRecord.utf8(unicode(field, text));
    }
    if (text != null) {
      throw invalid(field, "and " + field + "_base64 must not both be given");
    }
    try {
      // The base64 command wraps its lines.
      return Base64.getDecoder().decode(base64.replace("\n", "").replace("\r", ""));
    } catch (IllegalArgumentException e) {
      throw invalid(field + "_base64", "is not valid base64");
    }
  }

  /** JSON can escape half of a surrogate pair, which UTF-8 cannot store. */
  private static String unicode(String field, String text) {
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
      throw invalid(field, "has an unpaired surrogate");
    }
    return text;
  }

  private static <T> T required(String field, @Nullable T value) {
    if (value == null) {
      throw invalid(field, "is required");
    }
    return value;
  }

  private static HttpProblem invalid(String field, String complaint) {
    return HttpProblem.invalid(field, field + " " + complaint);
  }
}
