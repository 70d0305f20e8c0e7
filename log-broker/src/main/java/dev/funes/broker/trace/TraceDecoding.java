package dev.funes.broker.trace;

import com.google.protobuf.UnsafeByteOperations;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.DecodeValuesRequest;
import dev.funes.proto.v1.TracedRecord;
import dev.funes.record.EncodedPart;
import dev.funes.record.LogRecord;
import dev.funes.record.SchemaHeader;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.Arrays;
import java.util.Set;
import java.util.function.Predicate;

/** Applies schemas to the records of one trace request. */
record TraceDecoding(TraceCall call, Topic topic) {
  /** Selects a key by its bytes or by its decoded form. The result never blocks. */
  Predicate<LogRecord> hasKey(byte[] wanted) {
    Predicate<EncodedPart> isWanted =
        call.sources()
            .decoders()
            .hasKey(call.context().principal(), call.context().connection().host(), topic, wanted);
    return record -> {
      EncodedPart key = SchemaHeader.KEY.part(record);
      return key != null
          && (Arrays.equals(key.bytes(), wanted) || (key.mayNameSchema() && isWanted.test(key)));
    };
  }

  /** Adds the decoded key and value, as far as the caller may see them. It blocks. */
  void addTo(TracedRecord.Builder shown, LogRecord record, Set<String> notes) {
    EncodedPart key = SchemaHeader.KEY.part(record);
    EncodedPart value = SchemaHeader.VALUE.part(record);
    String subject = topic.schemaSubject();
    boolean decodesValue =
        subject == null
            ? value != null && call.sources().decoders().impliesSchema(topic, value)
            : call.allows(Operation.DESCRIBE, Resource.subject(subject));
    try {
      if (key != null && key.mayNameSchema()) {
        shown.setDecodedKey(decode(key, /* isKey= */ true));
      }
      if (value != null && decodesValue) {
        shown.setDecodedValue(decode(value, /* isKey= */ false));
      }
    } catch (BrokerException e) {
      notes.add("the record was not decoded: " + e.error().message());
    }
  }

  private String decode(EncodedPart part, boolean isKey) {
    var request =
        DecodeValuesRequest.newBuilder()
            .setTopic(topic.name())
            .setKeys(isKey)
            .addValues(UnsafeByteOperations.unsafeWrap(part.bytes()))
            .addSchemaHeaders(UnsafeByteOperations.unsafeWrap(part.header()));
    var response = call.await(call.sources().schemas().decode(call.context(), request.build()));
    return FoundRecord.excerpt(response.getValues(0).getJsonBytes().toByteArray()).toStringUtf8();
  }
}
