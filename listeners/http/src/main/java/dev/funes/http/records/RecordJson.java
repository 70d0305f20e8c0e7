package dev.funes.http.records;

import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.funes.proto.v1.DecodedValue;
import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A record as the API returns it.
 *
 * @param sizeBytes the approximate size of the JSON
 */
record RecordJson(long offset, long timestampMillis, int sizeBytes, Map<String, Object> fields) {
  /** The value of {@code truncateBytes} that keeps everything. */
  static final int WHOLE = -1;

  private static final int RECORD_BYTES = 256;
  private static final int HEADER_BYTES = 64;

  static RecordJson of(String topic, int partition, LogRecord record, int truncateBytes) {
    int bytesMax = truncateBytes == WHOLE ? Integer.MAX_VALUE : truncateBytes;
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("topic", topic);
    fields.put("partition", partition);
    fields.put("offset", record.offset());
    fields.put("timestamp", record.timestampMillis());
    int size =
        RECORD_BYTES
            + put(fields, "key", record.key(), bytesMax)
            + put(fields, "value", record.value(), bytesMax);
    int longest = Math.max(length(record.key()), length(record.value()));
    List<Map<String, Object>> headers = new ArrayList<>();
    for (Header header : record.headers()) {
      Map<String, Object> json = new LinkedHashMap<>(4);
      json.put("name", header.name());
      size += HEADER_BYTES + header.name().length() + put(json, "value", header.value(), bytesMax);
      longest = Math.max(longest, length(header.value()));
      headers.add(json);
    }
    fields.put("headers", headers);
    if (truncateBytes != WHOLE) {
      fields.put("keyBytes", length(record.key()));
      fields.put("valueBytes", length(record.value()));
      fields.put("truncated", longest > bytesMax);
    }
    return new RecordJson(record.offset(), record.timestampMillis(), size, fields);
  }

  /** Returns the fields of a queue's record, with what the queue knows about it. */
  static Map<String, Object> ofQueue(
      String topic,
      int partition,
      dev.funes.proto.v1.Record record,
      int truncateBytes,
      Record queue) {
    Map<String, Object> fields = of(topic, partition, plain(record), truncateBytes).fields();
    fields.put("queue", queue);
    return fields;
  }

  static LogRecord plain(dev.funes.proto.v1.Record record) {
    return new LogRecord(
        record.getOffset(),
        record.getTimestampMillis(),
        record.hasKey() ? record.getKey().toByteArray() : null,
        record.hasValue() ? record.getValue().toByteArray() : null,
        record.getHeadersList().stream()
            .map(each ->
                new Header(each.getName(), each.hasValue() ? each.getValue().toByteArray() : null))
            .toList());
  }

  /** Adds the decoded value, or the reason that there is none. It changes the fields. */
  RecordJson with(DecodedValue decoded, int truncateBytes) {
    if (!decoded.hasJson()) {
      fields.put("decodeProblem", decoded.getProblem());
      return new RecordJson(
          offset, timestampMillis, sizeBytes + decoded.getProblem().length(), fields);
    }
    byte[] json = decoded.getJsonBytes().toByteArray();
    int size = put(fields, "decoded", json, truncateBytes == WHOLE ? json.length : truncateBytes);
    fields.put("schemaId", decoded.getSchemaId());
    size += putOrigin("valueOrigin", decoded, truncateBytes);
    if (truncateBytes != WHOLE) {
      fields.put("decodedBytes", json.length);
      if (json.length > truncateBytes) {
        fields.put("truncated", true);
      }
    }
    return new RecordJson(offset, timestampMillis, sizeBytes + size, fields);
  }

  /** Adds the decoded key. It changes the fields. */
  RecordJson withKey(DecodedValue decoded, int truncateBytes) {
    byte[] text = decoded.getJsonBytes().toByteArray();
    int bytesMax = truncateBytes == WHOLE ? text.length : truncateBytes;
    int size = put(fields, "decodedKey", text, bytesMax);
    fields.put("keySchemaId", decoded.getSchemaId());
    size += putOrigin("keyOrigin", decoded, truncateBytes);
    if (text.length > bytesMax) {
      fields.put("truncated", true);
    }
    return new RecordJson(offset, timestampMillis, sizeBytes + size, fields);
  }

  /** A truncated part cannot be encoded again, so it needs no origin. Returns the added size. */
  private int putOrigin(String name, DecodedValue decoded, int truncateBytes) {
    if (truncateBytes != WHOLE && decoded.getJsonBytes().size() > truncateBytes) {
      return 0;
    }
    fields.put(name, new RawValue(decoded.getOrigin()));
    return decoded.getOrigin().length();
  }

  /** Adds the bytes as text or as base64, and returns the size of that. */
  private static int put(Map<String, Object> json, String name, byte @Nullable [] bytes, int max) {
    if (bytes == null) {
      json.put(name, NullNode.getInstance());
      return 0;
    }
    int length = Math.min(bytes.length, max);
    ByteBuffer in = ByteBuffer.wrap(bytes, 0, length);
    CharBuffer text = CharBuffer.allocate(length);
    // If the bytes are truncated, the decoder stops before a character that is cut in two.
    if (StandardCharsets.UTF_8.newDecoder().decode(in, text, length == bytes.length).isError()) {
      String base64 = Base64.getEncoder().encodeToString(Arrays.copyOf(bytes, length));
      json.put(name + "_base64", base64);
      return base64.length();
    }
    json.put(name, text.flip().toString());
    int escapes = 0;
    for (int i = 0; i < length; i++) {
      escapes += bytes[i] >= 0 && bytes[i] < ' ' ? 5 : 0;
    }
    return length + escapes;
  }

  static int length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }
}
