package dev.funes.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.schema.Schema;
import dev.funes.schema.SchemaType;
import dev.funes.schema.parser.SchemaParser;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Validates an order of about 200 bytes against its schema, on one thread. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
@SuppressWarnings("NullAway.Init") // JMH calls the method marked Setup before anything else.
@OutputTimeUnit(TimeUnit.SECONDS)
public class SchemaValidateBenchmark {
  private static final int VALUE_BYTES = 200;
  private static final String AVRO =
      """
      {"type": "record", "name": "Order", "fields": [
        {"name": "id", "type": "long"}, {"name": "note", "type": ["null", "string"]},
        {"name": "items", "type": {"type": "array", "items": {"type": "record", "name": "Item",
          "fields": [{"name": "sku", "type": "string"}, {"name": "price", "type": "double"}]}}}]}
      """;
  private static final String JSON =
      """
      {"type": "object", "required": ["id", "items"], "additionalProperties": false, "properties": {
        "id": {"type": "integer"}, "note": {"type": "string"},
        "items": {"type": "array", "items": {"type": "object", "properties": {
          "sku": {"type": "string", "pattern": "^[A-Z]-[0-9]+$"},
          "price": {"type": "number", "minimum": 0}}}}}}
      """;
  private static final String PROTOBUF =
      """
      syntax = "proto3";
      message Order { int64 id = 1; string note = 2; repeated Item items = 3; }
      message Item { string sku = 1; double price = 2; }
      """;
  private static final String XSD =
      """
      <schema xmlns="http://www.w3.org/2001/XMLSchema"><element name="order"><complexType>
        <sequence>
          <element name="note" type="string"/>
          <element name="item" maxOccurs="unbounded"><complexType>
            <attribute name="sku"><simpleType>
              <restriction base="string"><pattern value="[A-Z]-[0-9]+"/></restriction>
            </simpleType></attribute>
            <attribute name="price" type="double"/>
          </complexType></element>
        </sequence>
        <attribute name="id" type="long"/>
      </complexType></element></schema>
      """;

  @Param({"AVRO", "PROTOBUF", "JSON", "XSD"})
  SchemaType type;

  private Schema schema;
  private ByteBuffer value;

  @Setup
  public void prepare() {
    String text =
        switch (type) {
          case AVRO -> AVRO;
          case JSON -> JSON;
          case PROTOBUF -> PROTOBUF;
          case XSD -> XSD;
        };
    schema = SchemaParser.parse(type, text, Map.of());
    value = ByteBuffer.wrap(order("x".repeat(VALUE_BYTES - order("").length)));
  }

  @Benchmark
  public void validate() {
    schema.validate(value);
  }

  private byte[] order(String note) {
    String xmlItem = "<item sku=\"A-1234\" price=\"19.5\"/>";
    String item = "{\"sku\":\"A-1234\",\"price\":19.5}";
    String items = String.join(",", item, item, item, item);
    String input =
        type == SchemaType.XSD
            ? "<order id=\"123456\"><note>" + note + "</note>" + xmlItem.repeat(4) + "</order>"
            : "{\"id\":123456,\"note\":\"" + note + "\",\"items\":[" + items + "]}";
    return schema.fromJson(input.getBytes(UTF_8));
  }
}
