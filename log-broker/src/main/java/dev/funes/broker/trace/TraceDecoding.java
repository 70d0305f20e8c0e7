package dev.funes.broker.trace;

import com.google.protobuf.UnsafeByteOperations;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.Topic;
import dev.funes.filter.DecodedText;
import dev.funes.filter.ValueDecoder;
import dev.funes.proto.v1.DecodeValuesRequest;
import dev.funes.proto.v1.TracedRecord;
import dev.funes.record.LogRecord;
import dev.funes.record.SchemaFrame;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.Arrays;
import java.util.Set;
import java.util.function.Predicate;

/** Applies schemas to the records of one trace request. */
record TraceDecoding(TraceCall call, Topic topic) {
  /** Selects a key by its bytes or by its decoded form. The result never blocks. */
  Predicate<LogRecord> hasKey(byte[] wanted) {
    ValueDecoder decoder =
        call.sources()
            .decoders()
            .withoutWaiting(call.context().principal(), call.context().connection().host());
    Predicate<Object> isWanted = DecodedText.isKey(wanted);
    return record -> {
      byte[] key = record.key();
      Object decoded = key == null ? null : decoder.decodeKey(topic.name(), key);
      return Arrays.equals(key, wanted) || (decoded != null && isWanted.test(decoded));
    };
  }

  /** Adds the decoded key and value, as far as the caller may see them. It blocks. */
  void addTo(TracedRecord.Builder shown, LogRecord record, Set<String> notes) {
    byte[] key = record.key();
    byte[] value = record.value();
    String subject = topic.schemaSubject();
    boolean decodesValue =
        subject == null
            ? value != null && call.sources().decoders().impliesSchema(topic, value)
            : call.allows(Operation.DESCRIBE, Resource.subject(subject));
    try {
      if (key != null && SchemaFrame.isIn(key)) {
        shown.setDecodedKey(decode(key, /* isKey= */ true));
      }
      if (value != null && decodesValue) {
        shown.setDecodedValue(decode(value, /* isKey= */ false));
      }
    } catch (BrokerException e) {
      notes.add("the record was not decoded: " + e.error().message());
    }
  }

  private String decode(byte[] bytes, boolean isKey) {
    var request =
        DecodeValuesRequest.newBuilder()
            .setTopic(topic.name())
            .setKeys(isKey)
            .addValues(UnsafeByteOperations.unsafeWrap(bytes));
    var response = call.await(call.sources().schemas().decode(call.context(), request.build()));
    return FoundRecord.excerpt(response.getValues(0).getJsonBytes().toByteArray()).toStringUtf8();
  }
}
