package dev.funes.cli.format;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Prints one JSON object per line, always with the fields topic, partition, offset, timestamp, key,
 * value and headers, in that order.
 *
 * <p>A key, value or header value is a string if it is valid UTF-8. Otherwise it is base64 and its
 * field name ends in {@code _base64}, so the output is lossless and unambiguous.
 */
public final class JsonRecordFormat implements RecordFormat {
  /** Writes further fields of a record's object. */
  public interface MoreFields {
    void write(JsonGenerator json) throws IOException;
  }

  /** The object that the queue commands add to a record. It is ignored on input. */
  public static final String QUEUE_FIELD = "queue";

  static final String BASE64_SUFFIX = "_base64";
  static final String DECODED_FIELD = "decoded";
  static final String KEY_ORIGIN = "keyOrigin";
  static final String VALUE_ORIGIN = "valueOrigin";

  private final Decoding decoded;
  private @Nullable ByteSink lastOut;
  private @Nullable JsonGenerator lastGenerator;

  JsonRecordFormat(Decoding decoded) {
    this.decoded = decoded;
  }

  @Override
  public void write(String topic, int partition, LogRecord record, ByteSink out)
      throws IOException {
    write(topic, partition, record, out, _ -> {});
  }

  /** Prints one record, with further fields after its own. */
  public void write(String topic, int partition, LogRecord record, ByteSink out, MoreFields more)
      throws IOException {
    JsonGenerator json = generator(out);
    json.writeStartObject();
    writeFields(topic, partition, record, decoded, json);
    more.write(json);
    json.writeEndObject();
    json.writeRaw('\n');
    json.flush();
  }

  /** Writes the fields of a record to an open object. */
  public static void writeFields(
      String topic, int partition, LogRecord record, Decoding decoded, JsonGenerator json)
      throws IOException {
    json.writeStringField("topic", topic);
    json.writeNumberField("partition", partition);
    json.writeNumberField("offset", record.offset());
    json.writeNumberField("timestamp", record.timestampMillis());
    writeBytes("key", record.key(), json);
    writeBytes("value", record.value(), json);
    json.writeArrayFieldStart("headers");
    for (Header header : record.headers()) {
      json.writeStartObject();
      json.writeStringField("name", header.name());
      writeBytes("value", header.value(), json);
      json.writeEndObject();
    }
    json.writeEndArray();
    if (decoded.isGiven()) {
      writeOrigin(KEY_ORIGIN, decoded.origin(record.key()), json);
      writeOrigin(VALUE_ORIGIN, decoded.origin(record.value()), json);
      json.writeBooleanField(DECODED_FIELD, true);
    }
  }

  private static void writeOrigin(String name, String origin, JsonGenerator json)
      throws IOException {
    if (!origin.isEmpty()) {
      json.writeFieldName(name);
      json.writeRawValue(origin);
    }
  }

  private JsonGenerator generator(ByteSink out) throws IOException {
    JsonGenerator generator = lastGenerator;
    if (generator == null || lastOut != out) {
      generator = JsonStreams.FACTORY.createGenerator(out);
      generator.disable(JsonGenerator.Feature.FLUSH_PASSED_TO_STREAM);
      // write() appends the newline itself, so that every line is terminated.
      generator.setRootValueSeparator(null);
      lastGenerator = generator;
      lastOut = out;
    }
    return generator;
  }

  /** Writes bytes as a string, or as base64 under the name with {@code _base64}. */
  public static void writeBytes(String name, byte @Nullable [] bytes, JsonGenerator json)
      throws IOException {
    if (bytes == null) {
      json.writeNullField(name);
    } else if (Utf8Detector.isValid(bytes)) {
      json.writeFieldName(name);
      if (json.getOutputTarget() instanceof OutputStream) {
        json.writeUTF8String(bytes, 0, bytes.length);
      } else {
        json.writeString(new String(bytes, StandardCharsets.UTF_8));
      }
    } else {
      json.writeFieldName(name + BASE64_SUFFIX);
      json.writeBinary(bytes);
    }
  }
}
