package dev.funes.aws.wire;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.aws.api.ActionResult;
import dev.funes.aws.api.AwsException;
import dev.funes.aws.api.CollectionShape;
import dev.funes.broker.SharedJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;

/** Writes the responses of the JSON protocol. */
public final class JsonReplies {
  public static final String CONTENT_TYPE = "application/x-amz-json-1.0";

  private JsonReplies() {}

  public static byte[] result(ActionResult result) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(512);
    try (JsonGenerator json = SharedJson.FACTORY.createGenerator(bytes)) {
      write(json, result);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  public static byte[] error(String service, AwsException error) {
    return result(
        new ActionResult()
            .put("__type", "com.amazonaws." + service + "#" + error.type())
            .put("message", error.getMessage()));
  }

  /** The header x-amzn-query-error, from which SDKs take the code of the query protocol. */
  public static String queryError(AwsException error) {
    return error.code() + (error.isSenderFault() ? ";Sender" : ";Receiver");
  }

  private static void write(JsonGenerator json, Object value) throws IOException {
    switch (value) {
      case ActionResult result -> {
        json.writeStartObject();
        for (ActionResult.Member member : result.members()) {
          writeMember(json, member);
        }
        json.writeEndObject();
      }
      case Boolean flag -> json.writeBoolean(flag);
      case Long number -> json.writeNumber(number);
      default -> json.writeString(value.toString());
    }
  }

  private static void writeMember(JsonGenerator json, ActionResult.Member member)
      throws IOException {
    switch (member) {
      case ActionResult.Single(String name, Object value) -> {
        json.writeFieldName(name);
        write(json, value);
      }
      case ActionResult.Items(CollectionShape shape, List<?> items) -> {
        json.writeArrayFieldStart(shape.json());
        for (Object item : items) {
          write(json, item);
        }
        json.writeEndArray();
      }
      case ActionResult.Entries(CollectionShape shape, Map<String, ?> entries) -> {
        json.writeObjectFieldStart(shape.json());
        for (Map.Entry<String, ?> entry : entries.entrySet()) {
          json.writeFieldName(entry.getKey());
          write(json, entry.getValue());
        }
        json.writeEndObject();
      }
    }
  }
}
