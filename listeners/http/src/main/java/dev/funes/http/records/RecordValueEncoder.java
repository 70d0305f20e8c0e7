package dev.funes.http.records;

import com.google.protobuf.UnsafeByteOperations;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.WebRequest;
import dev.funes.proto.v1.EncodeValuesRequest;
import dev.funes.proto.v1.EncodeValuesResponse;
import dev.funes.proto.v1.EncodedValue;
import dev.funes.record.EncodedPart;
import dev.funes.record.SchemaHeader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Converts the keys and values of a request from JSON to the topic's schema, if the request asks
 * for that.
 *
 * @param defaults the record that the query describes
 */
record RecordValueEncoder(TopicAccess topic, NewRecord defaults) {
  private static final int VALUES_PER_CALL = 1_000;

  List<NewRecord> apply(List<NewRecord> given) {
    // Values come first, because a changed value restores the record's key from the query.
    List<NewRecord> records = withEncodedValues(given);
    return topic.request().queryFlag("encodeKey") ? encode(records, /* keys= */ true) : records;
  }

  private List<NewRecord> withEncodedValues(List<NewRecord> records) {
    boolean hasMessage = topic.request().query("message").isPresent();
    if (!topic.request().queryFlag("encode")) {
      if (hasMessage) {
        throw HttpProblem.invalid("message", "message requires encode");
      }
      return records;
    }
    // Plain JSON or XML needs no conversion, so the permission to write is enough.
    boolean isUnchanged = topic.hidesSchema() && !topic.topic().hasFramedValues() && !hasMessage;
    return isUnchanged ? records : encode(records, /* keys= */ false);
  }

  private List<NewRecord> encode(List<NewRecord> records, boolean keys) {
    List<NewRecord> encoded = new ArrayList<>(records);
    List<Integer> valued =
        IntStream.range(0, records.size())
            .filter(i -> part(records.get(i), keys) != null)
            .boxed()
            .toList();
    long startNanos = System.nanoTime();
    long bytes = 0;
    int done = 0;
    while (done < valued.size()) {
      SchemaErrors.requireTimeLeft(startNanos, "encoding");
      EncodeValuesResponse response =
          call(valued.stream().skip(done).limit(VALUES_PER_CALL).map(records::get).toList(), keys);
      for (EncodedValue result : response.getValuesList()) {
        int index = valued.get(done++);
        if (result.hasProblem()) {
          throw SchemaErrors.mismatch(
              topic.request(),
              index,
              response.getVersion().getSubject(),
              (keys ? "in the key: " : "") + result.getProblem());
        }
        bytes += result.getValue().size();
        NewRecord record = records.get(index);
        byte[] part = result.getValue().toByteArray();
        encoded.set(
            index,
            (keys ? record.withKey(part) : withValue(record, part))
                .withSchemaHeader(
                    SchemaHeader.of(keys),
                    new EncodedPart(part, result.getSchemaHeader().toByteArray())));
      }
      requireSize(bytes);
    }
    return encoded;
  }

  /** The defaults of a schema can make a value much larger than its JSON. */
  private static void requireSize(long bytes) {
    int bytesMax = PartitionBatches.TOTAL_BYTES_MAX;
    if (bytes > bytesMax) {
      throw PartitionBatches.tooLarge("the encoded values exceed " + bytesMax + " bytes", bytesMax);
    }
  }

  /** A changed value loses the content-type header that was taken from the request. */
  private NewRecord withValue(NewRecord record, byte[] value) {
    boolean isBatch = topic.request().mediaType().equals(RecordBodies.BATCH);
    return (isBatch || Arrays.equals(value, record.value()) ? record : defaults).withValue(value);
  }

  private EncodeValuesResponse call(List<NewRecord> records, boolean keys) {
    WebRequest request = topic.request();
    var encode =
        EncodeValuesRequest.newBuilder()
            .setTopic(topic.name())
            .setKeys(keys)
            .setMessage(keys ? "" : request.query("message").orElse(""));
    for (NewRecord record : records) {
      encode.addValues(UnsafeByteOperations.unsafeWrap(Objects.requireNonNull(part(record, keys))));
      encode.addOrigins(record.origins().getOrDefault(SchemaHeader.of(keys), ""));
    }
    return request.call(() -> topic.broker().schemas().encode(request.context(), encode.build()));
  }

  private static byte @Nullable [] part(NewRecord record, boolean isKey) {
    return isKey ? record.key() : record.value();
  }
}
