package dev.funes.schema.protobuf;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DynamicMessage;
import com.google.protobuf.util.JsonFormat;
import dev.funes.schema.SchemaType;
import dev.funes.schema.common.JsonOutput;
import dev.funes.schema.parser.SchemaParser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Protobuf's own JSON parser is the oracle for its special forms. */
class ProtobufJsonMappingTest {
  private static final ProtobufSchema SCHEMA =
      parse(
          """
          package shop;
          import "google/protobuf/any.proto";
          import "google/protobuf/field_mask.proto";
          import "google/protobuf/struct.proto";
          import "google/protobuf/timestamp.proto";
          message Envelope {
            google.protobuf.Any body = 1;
            oneof kind { google.protobuf.NullValue empty = 2; string text = 3; }
            google.protobuf.FieldMask mask = 4;
            google.protobuf.Timestamp at = 5;
          }
          message Paid { string order = 1; }
          """);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'empty':null}",
        "{'body':{'@type':'type.googleapis.com/shop.Paid','order':'o7'}}",
        "{'body':{'@type':'x/google.protobuf.Timestamp','value':'2026-01-01T00:00:00Z'}}",
        "{'body':{'@type':'x/shop.Envelope','body':{'@type':'x/shop.Paid','order':''}}}",
        "{'mask':'a.fooBar,c'}",
        "{'at':'2026-01-01T02:00:00.5+02:00'}"
      })
  void theStandardFormGivesTheSameBytesAndSurvivesDecoding(String quoted) throws IOException {
    String json = quoted.replace('\'', '"');
    var types = SCHEMA.file().getMessageTypes();
    DynamicMessage.Builder expected = DynamicMessage.newBuilder(types.getFirst());
    JsonFormat.parser()
        .usingTypeRegistry(JsonFormat.TypeRegistry.newBuilder().add(types).build())
        .merge(json, expected);

    byte[] bytes = SCHEMA.fromJson(json.getBytes(UTF_8));

    assertThat(bytes).isEqualTo(expected.build().toByteArray());
    String decoded = SCHEMA.toJson(ByteBuffer.wrap(bytes));
    assertThat(decoded).doesNotContain("type_url");
    assertThat(SCHEMA.fromJson(decoded.getBytes(UTF_8))).isEqualTo(bytes);
    assertThat(
            SCHEMA.fromJson(
                JsonOutput.write(SCHEMA.decode(ByteBuffer.wrap(bytes))).getBytes(UTF_8)))
        .isEqualTo(bytes);
  }

  @Test
  void anUnknownPayloadStaysPackedAndFiltersKeepBothForms() {
    String packed = "{\"body\":{\"type_url\":\"x/shop.Other\",\"value\":\"CgJvNw==\"}}";
    assertThat(SCHEMA.toJson(ByteBuffer.wrap(SCHEMA.fromJson(packed.getBytes(UTF_8)))))
        .isEqualTo(packed);

    ByteBuffer known =
        ByteBuffer.wrap(SCHEMA.fromJson(packed.replace("Other", "Paid").getBytes(UTF_8)));
    assertThat(JsonOutput.write(SCHEMA.decode(known)))
        .contains("\"order\":\"o7\"", "\"type_url\":\"x/shop.Paid\"");
    assertThatThrownBy(
            () -> SCHEMA.fromJson("{\"body\":{\"@type\":\"x/shop.Other\"}}".getBytes(UTF_8)))
        .hasMessageContaining("no message type");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "option java_package = 5;",
        "service S { option deprecated = 5; }",
        "message M { int32 n = 1 [deprecated = \"yes\"]; }"
      })
  void aBuiltInOptionNeedsAValueOfItsType(String source) {
    assertThatThrownBy(() -> parse(source)).hasMessageContaining("must be");
  }

  private static ProtobufSchema parse(String source) {
    return (ProtobufSchema)
        SchemaParser.parse(SchemaType.PROTOBUF, "syntax = \"proto3\";\n" + source, Map.of());
  }
}
