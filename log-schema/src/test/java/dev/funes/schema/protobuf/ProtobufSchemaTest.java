package dev.funes.schema.protobuf;

import static dev.funes.schema.Samples.bytes;
import static dev.funes.schema.Samples.hex;
import static dev.funes.schema.Samples.json;
import static dev.funes.schema.Samples.parse;
import static dev.funes.schema.Samples.rejectsSchema;
import static dev.funes.schema.Samples.rejectsValue;
import static dev.funes.schema.Samples.roundTrip;
import static dev.funes.schema.SchemaType.PROTOBUF;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.util.JsonFormat;
import dev.funes.schema.FramedValue;
import dev.funes.schema.Samples;
import dev.funes.schema.Schema;
import dev.funes.schema.common.ByteOutput;
import dev.funes.schema.parser.SchemaParser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtobufSchemaTest {
  private static final String ORDER =
      """
      syntax = 'proto3'; package shop; option java_package = 'x';
      import 'google/protobuf/timestamp.proto'; import 'google/protobuf/struct.proto';
      message Order { // a comment
        uint64 id = 1; optional string note = 2 [(custom) = 1]; repeated Item items = 3; map<int32, State> by_key = 4;
        oneof pay { bytes card = 5; sint32 cash = 6; }
        google.protobuf.Timestamp at = 7; google.protobuf.Struct extra = 8; repeated int32 counts = 9;
        reserved 10, 20 to max; Order next = 11;
        message Item { float price = 1; }
      }
      enum State { NEW = 0; PAID = 1; }
      service Shop { rpc Place(Order) returns (stream Order); }
      """;
  private static final String RULES =
      """
      syntax = 'proto2'; package p; import 'google/protobuf/descriptor.proto';
      message Rule {
        optional sint64 min = 1; optional double max = 2; optional bytes mask = 3; repeated Kind in = 4;
        optional Rule each = 5; optional fixed64 big = 6; optional string text = 7; extensions 9;
      }
      enum Kind { A = 0; B = 1; }
      extend Rule { optional bool more = 9; }
      extend google.protobuf.FieldOptions { optional Rule rule = 5000; repeated string tag = 5001; }
      """;
  private static final String VALUE =
      "{'id':18446744073709551615,'note':'','items':[{'price':0.1},{'price':0.0}],'by_key':{'-1':'PAID'},'cash':-2,'at':'2026-01-31T12:00:00Z','extra':{'a':[null,1.5,'b']},'counts':[1,-1]}";

  @Test
  void encodesAsTheLibraryDoes() throws IOException {
    var schema = (ProtobufSchema) parse(PROTOBUF, ORDER);
    var expected = DynamicMessage.newBuilder(schema.file().findMessageTypeByName("Order"));
    JsonFormat.parser().merge(json(VALUE), expected);

    assertThat(schema.fromJson(bytes(VALUE).array())).isEqualTo(expected.build().toByteArray());
    assertThat(roundTrip(schema, VALUE)).isEqualTo(VALUE);
    Samples.survivesDamage(schema, expected.build().toByteArray());
  }

  @Test
  void encodingAcceptsJsonNames() {
    Schema schema = parse(PROTOBUF, ORDER);
    assertThat(roundTrip(schema, VALUE.replace("by_key", "byKey"))).isEqualTo(VALUE);
    rejectsValue(schema, "{'by_key':{},'byKey':{}}", "field byKey: the field appears twice");
    rejectsValue(schema, "{'Item':{}}", "Order has no such field");
  }

  @Test
  void sourceAndDescriptorHaveOneCanonicalForm() {
    String proto2 =
        "message A { required string s = 2 [default = 'a\\n', json_name = 'S']; optional E e = 1 [default = X]; extensions 5 to 9; enum E { X = 3; } } extend A { optional int32 x = 5; }";
    for (String source : List.of(ORDER, proto2)) {
      Schema schema = parse(PROTOBUF, source);
      Schema fromDescriptor = parse(PROTOBUF, schema.serialized());
      assertThat(fromDescriptor.canonical()).isEqualTo(schema.canonical());
      assertThat(fromDescriptor.text()).startsWith("syntax");
    }
  }

  @Test
  void namesTheFieldOfAnInvalidValue() {
    Schema schema = parse(PROTOBUF, ORDER);
    rejectsValue(schema, hex("1a001a020801"), "field items[1].price: the wire type 0");
    rejectsValue(schema, hex("1201ff"), "field note: the string");
    rejectsValue(schema, hex("6001"), "no field with the number 12");
    rejectsValue(schema, hex("2affffffff07"), "field card");
    rejectsValue(schema, "{'card':'','cash':1}", "oneof pay");
    rejectsValue(schema, "{'id':'1e999999999'}", "field id: the number has more");
    rejectsValue(
        parse(PROTOBUF, "message A { required int32 a = 1; }"), hex(""), "field a: the required");
    schema.validate(hex("5001"));
    var deep = new ByteOutput();
    for (int i = 0; i < 200; i++) {
      byte[] inner = deep.toByteArray();
      deep.reset();
      deep.write(0x5A);
      deep.varint(inner.length);
      deep.append(inner);
    }
    rejectsValue(schema, ByteBuffer.wrap(deep.toByteArray()), "deeper than 64");
  }

  @Test
  void rejectsInvalidSchemas() {
    rejectsSchema(PROTOBUF, "syntax = 'proto3';\nmessage A { int32 a = ; }", "line 2");
    rejectsSchema(PROTOBUF, "syntax = 'proto3'; message A { B b = 1; }", "\"B\" is not defined");
    rejectsSchema(
        PROTOBUF, "syntax = 'proto3'; message A { reserved 1; int32 b = 1; }", "reserved");
    rejectsSchema(PROTOBUF, "message A {".repeat(20_000) + "}".repeat(20_000), "deeper than 64");
    rejectsSchema(PROTOBUF, "hello", "neither");
  }

  @ParameterizedTest
  @CsvSource({
    // The nested index, the payload, and the type for a new and for an earlier schema.
    "00, 0801, a, a",
    "02, 0801, a, a",
    "02, 0a0178, b, b",
    "04, 0a0178, b, c",
    "06, 0a0178, c, c"
  })
  void indexesMayCountDeclaredMapEntries(String index, String payload, String now, String before) {
    Schema earlier =
        parse(
            PROTOBUF,
            """
            syntax = 'proto3';
            message M {
              map<string, string> implied = 1;
              repeated TagsEntry tags = 2;
              message TagsEntry { option map_entry = true; string key = 1; string value = 2; }
              message A { int32 a = 1; }
              message B { string b = 1; }
              message C { string c = 1; }
            }
            """);
    ByteBuffer value = hex("00000000070400" + index + payload);

    assertThat(FramedValue.read(earlier.countingMapEntries(), value).schema().decode(hex(payload)))
        .asString()
        .startsWith("{" + now + "=");
    assertThat(FramedValue.read(earlier, value).schema().decode(hex(payload)))
        .asString()
        .startsWith("{" + before + "=");
  }

  @Test
  void framesNameTheMessageType() {
    Schema schema = parse(PROTOBUF, ORDER);
    assertThat(FramedValue.write(7, schema, new byte[] {8, 1}))
        .isEqualTo(hex("0000000007000801").array());
    byte[] nested = FramedValue.write(7, schema.message("Order.Item"), new byte[0]);
    assertThat(nested).isEqualTo(hex("0000000007040000").array());
    assertThat(FramedValue.schemaId(ByteBuffer.wrap(nested))).isEqualTo(7);
    assertThat(FramedValue.read(schema, ByteBuffer.wrap(nested)).schema().messageIndexes())
        .containsExactly(0, 0);
    assertThat(FramedValue.read(schema, hex("00000000070801")).payload()).isEqualTo(hex("0801"));
    assertThatThrownBy(() -> FramedValue.read(schema, hex("00000000070202")))
        .hasMessageContaining("indexes [1]");
    assertThatThrownBy(() -> FramedValue.schemaId(bytes("{'a':1}")))
        .hasMessageContaining("zero byte");
  }

  @Test
  void resolvesReferencesOfReferences() {
    Schema id = parse(PROTOBUF, "syntax = 'proto3'; package a; message Id { int32 n = 1; }");
    Schema middle =
        SchemaParser.parse(PROTOBUF, "import public \"id.proto\";", Map.of("id.proto", id));
    Schema outer =
        SchemaParser.parse(
            PROTOBUF,
            "import \"m.proto\"; message A { optional a.Id id = 1; }",
            Map.of("m.proto", middle));
    assertThat(roundTrip(outer, "{'id':{'n':1}}")).isEqualTo("{'id':{'n':1}}");
  }

  @Test
  void namesBreakingChanges() {
    Function<String, List<String>> change =
        fields ->
            parse(PROTOBUF, "syntax = 'proto3'; message A {" + fields + "}")
                .problemsReading(
                    parse(PROTOBUF, "syntax = 'proto3'; message A { int32 a = 1; int32 b = 2; }"));
    assertThat(change.apply("int64 renamed = 1; string c = 3;")).isEmpty();
    assertThat(change.apply("string a = 1;"))
        .singleElement()
        .asString()
        .contains("A.a", "string", "int32");
    assertThat(change.apply("reserved 1; string a = 3;")).isEmpty();
    assertThat(change.apply("oneof o { int32 a = 1; int32 b = 2; }"))
        .singleElement()
        .asString()
        .contains("oneof o");
  }

  @Test
  void aOneofMayGainMembersButNotLoseThem() {
    Schema one = parse(PROTOBUF, "syntax = 'proto3'; message A { oneof o { int32 a = 1; } }");
    Schema two =
        parse(PROTOBUF, "syntax = 'proto3'; message A { oneof o { int32 a = 1; bool b = 2; } }");

    assertThat(two.problemsReading(one)).isEmpty();
    assertThat(one.problemsReading(two)).singleElement().asString().contains("A.b", "oneof o");
  }

  @Test
  void googleTypesNeedNoReference() {
    String imports =
        "calendar_period color date datetime dayofweek decimal expr fraction interval latlng money month phone_number postal_address quaternion timeofday"
            .replaceAll("(\\w+)", "import 'google/type/$1.proto';");
    Schema schema =
        parse(
            PROTOBUF,
            "syntax = 'proto3'; "
                + imports
                + " message A { google.type.Decimal d = 1; google.type.DayOfWeek day = 2; }");

    assertThat(roundTrip(schema, "{'d':{'value':'1.5'},'day':'MONDAY'}"))
        .isEqualTo("{'d':{'value':'1.5'},'day':'MONDAY'}");
  }

  @Test
  void everyOptionBelongsToTheIdentityAndSurvivesADescriptor() {
    String places =
        """
        option (confluent.file_meta).doc = '#';
        message M { option (confluent.message_meta) = {tags: ['a', '#']}; }
        message M { optional int32 a = 1 [(rule).each.min = -#]; }
        message M { optional int32 a = 1 [(rule) = {max: #e30, in: [A, B], [p.more]: true}]; }
        message M { optional int32 a = 1 [(rule) = {mask: '\\377\\00#', text: 'é\\n', big: 0xFFFFFFFFFFFFFFFF}]; }
        message M { optional int32 a = 1 [(tag) = 'x', (tag) = '#']; }
        message M { optional int32 a = 1 [(rule).min = 'not #']; }
        message M { oneof o { option (unknown) = {a: {b: [#]}}; int32 a = 1; } }
        message M { extensions 5 [(unknown).a = #]; }
        enum E { X = 0 [deprecated = true, (confluent.enum_value_meta).doc = '#']; }
        enum E { X = 0; reserved # to 9; reserved 'Y'; }
        service S { option (unknown) = #; }
        service S { rpc R(Rule) returns (Rule) { option (unknown) = '#'; } }
        """;
    for (String place : places.lines().toList()) {
      Schema two = parse(PROTOBUF, RULES + place.replace('#', '2'));
      Schema four = parse(PROTOBUF, RULES + place.replace('#', '4'));
      assertThat(two.canonical()).as(place).isNotEqualTo(four.canonical());
      assertThat(two.outline()).as(place).isEqualTo(four.outline());
      assertThat(four.problemsReading(two)).isEmpty();
      assertThat(parse(PROTOBUF, two.serialized()).canonical()).isEqualTo(two.canonical());
    }
  }

  @Test
  void theSpellingOfAnOptionDoesNotMatter() {
    for (String options :
        List.of(
            "(rule).min = 16, (p.rule).each.in = B, (rule).(more) = true",
            "(.p.rule) = {[p.more]: true each {in: [B]} min: 0x10}")) {
      assertThat(
              parse(PROTOBUF, RULES + "message M { optional int32 a = 1 [" + options + "]; }")
                  .canonical())
          .contains("[(p.rule) = {min: 16, each: {in: [B]}, [p.more]: true}]");
    }
  }

  @Test
  void aDescriptorHasEncodedOptionsAndKeepsUndeclaredOnes() throws IOException {
    Schema schema =
        parse(
            PROTOBUF,
            "syntax = 'proto3'; message M { oneof o { bytes a = 1 [(confluent.field_meta) = {params: [{key: 's', value: '2'}]}]; bool c = 3; } bool b = 2; }");
    var file = descriptor(schema).toBuilder();
    var options = file.getMessageTypeBuilder(0).getFieldBuilder(0).getOptionsBuilder();

    assertThat(options.build().toByteArray()).isEqualTo(hex("82440812060a0173120132").array());
    assertThat(file.getMessageType(0).getFieldList())
        .extracting("name")
        .containsExactly("a", "c", "b");
    options.mergeFrom(hex("884407").array());
    assertThat(
            descriptor(
                parse(PROTOBUF, Base64.getEncoder().encodeToString(file.build().toByteArray()))))
        .isEqualTo(file.build());
  }

  @Test
  void changesThatKeepTheEncodingAreCompatible() {
    Schema old =
        parse(
            PROTOBUF,
            "message A { repeated string s = 1; optional E e = 2; repeated int32 n = 3; } enum E { X = 0; Y = 1; }");
    String changed =
        "message N {} message A { optional string s = 1; optional E e = 2; repeated int32 n = 3; } enum E { X = 0; }";

    assertThat(parse(PROTOBUF, changed).problemsReading(old)).isEmpty();
    assertThat(parse(PROTOBUF, changed.replace("repeated", "optional")).problemsReading(old))
        .singleElement()
        .asString()
        .contains("A.n");
  }

  private static FileDescriptorProto descriptor(Schema schema) throws IOException {
    return FileDescriptorProto.parseFrom(Base64.getDecoder().decode(schema.serialized()));
  }
}
