package dev.funes.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.InvalidValueException;
import dev.funes.schema.Schema;
import dev.funes.schema.SchemaType;
import dev.funes.schema.parser.SchemaParser;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A schema, a NUL and a value, either encoded or as JSON. Without a schema, the sample applies. */
final class SchemaTarget implements FuzzTarget {
  private final SchemaType type;
  private Schema sample;

  SchemaTarget(SchemaType type) {
    this.type = type;
  }

  @Override
  public String name() {
    return type.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public List<byte[]> seeds(Path node) {
    String value =
        type == SchemaType.XSD
            ? "<r id='1'><s>ab1</s><n>1.5</n><r id='2'><s>c2</s></r></r>"
            : "{\"s\":\"ab1\",\"n\":1.5,\"e\":\"A\",\"m\":{\"k\":1},\"r\":[{\"s\":\"c2\"}]}";
    byte[] encoded = sample().fromJson(value.getBytes(UTF_8));
    var seeds =
        new ArrayList<>(
            FuzzTarget.utf8(sample().text() + "\0" + value, sample().serialized(), "\0" + value));
    seeds.add(ByteBuffer.allocate(1 + encoded.length).put(1, encoded).array());
    return seeds;
  }

  @Override
  public void parse(byte[] input) {
    Schema schema = sample();
    String text = FuzzTarget.head(input);
    if (!text.isEmpty()) {
      try {
        schema = SchemaParser.parse(type, text, Map.of());
        var _ = schema.problemsReading(sample());
      } catch (InvalidSchemaException rejected) {
        return;
      }
    }
    byte[] value = FuzzTarget.tail(input);
    try {
      value = schema.fromJson(value);
    } catch (InvalidValueException rejected) {
      // It may be encoded already.
    }
    try {
      schema.validate(ByteBuffer.wrap(value));
      var _ = schema.toJson(ByteBuffer.wrap(value));
    } catch (InvalidValueException rejected) {
      // The response to a malformed value.
    }
  }

  private Schema sample() {
    if (sample == null) {
      sample = SchemaParser.parse(type, sampleText(), Map.of());
    }
    return sample;
  }

  private String sampleText() {
    return switch (type) {
      case AVRO ->
          """
          {"type":"record","name":"a.R","fields":[{"name":"s","type":"string","aliases":["t"]},
          {"name":"n","default":null,"type":["null",{"type":"fixed","name":"F","size":4,
            "logicalType":"decimal","precision":5,"scale":2},"double","bytes"]},
          {"name":"e","type":{"type":"enum","name":"E","symbols":["A"]},"default":"A"},
          {"name":"m","type":{"type":"map","values":"long"},"default":{}},
          {"name":"r","type":{"type":"array","items":"R"},"default":[]}]}
          """;
      case JSON ->
          """
          {"type":"object","required":["s"],"properties":{"s":{"pattern":"^([a-c]|x){1,3}[0-9]+$"},
          "n":{"oneOf":[{"multipleOf":0.5,"maximum":9},{"type":"string","format":"date"}]},
          "e":{"enum":["A"],"not":{"const":1}},"m":{"patternProperties":{"(?=k).":{"minimum":0}}},
          "r":{"items":{"$ref":"#"},"uniqueItems":true}},"additionalProperties":false}
          """;
      case PROTOBUF ->
          """
          syntax = "proto3"; package a; option java_package = "b";
          import "google/protobuf/timestamp.proto"; import "google/protobuf/struct.proto";
          message R { string s = 1 [deprecated = true]; oneof o { double n = 2; bytes b = 3; }
          enum E { Z = 0; A = 1; } optional E e = 4; map<string, sint64> m = 5; repeated R r = 6;
          google.protobuf.Timestamp t = 7; google.protobuf.Value v = 8; repeated fixed32 p = 9;
          reserved 10 to 12; } service S { rpc C (R) returns (stream R); }
          """;
      case XSD ->
          """
          <schema xmlns="http://www.w3.org/2001/XMLSchema"><element name="r"><complexType><sequence>
          <element name="s"><simpleType><restriction base="string"><pattern value="[a-c]{1,3}[0-9]+"/>
          </restriction></simpleType></element><element name="n" type="decimal" minOccurs="0"/>
          <choice minOccurs="0" maxOccurs="3"><any namespace="##other"/>
          <x:element xmlns:x="http://www.w3.org/2001/XMLSchema" xmlns="" ref="r"/></choice>
          </sequence><attribute name="id" type="int" use="required"/></complexType></element></schema>
          """;
    };
  }
}
