package dev.funes.schema;

import static dev.funes.schema.Samples.bytes;
import static dev.funes.schema.Samples.parse;
import static dev.funes.schema.Samples.rejectsSchema;
import static dev.funes.schema.Samples.repeat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import dev.funes.schema.parser.SchemaParser;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Schemas and values within the size limits that would take far more memory once parsed. */
class SchemaExpansionTest {
  private static String xsd(String attributes, String content) {
    return "<x:schema xmlns:x='http://www.w3.org/2001/XMLSchema' %s>%s</x:schema>"
        .formatted(attributes, content);
  }

  @Test
  void avroNamesRepeatTheirNamespace() {
    rejectsSchema(
        SchemaType.AVRO,
        "{'type':'fixed','size':1,'name':'%s.F','aliases':[%s'a']}"
            .formatted("n".repeat(490), repeat(50_000, i -> "'a" + i + "',")),
        "full names and URIs");
  }

  @Test
  void jsonSubschemasRepeatTheirBaseUri() {
    rejectsSchema(
        SchemaType.JSON,
        "{'$id':'funes://a/%s/','allOf':[%s{}]}"
            .formatted("n".repeat(100_000), repeat(10_000, i -> "{'$id':'" + i + "'},")),
        "full names and URIs");
  }

  @Test
  void jsonPatternsCopyUnicodeTables() {
    rejectsSchema(
        SchemaType.JSON,
        "{'allOf':[%s{}]}"
            .formatted(repeat(100, i -> "{'pattern':'" + i + "\\\\p{L}".repeat(700) + "'},")),
        "parts in total");
  }

  @Test
  void aShortSchemaWeighsAsMuchAsItsPatterns() {
    Schema json = parse(SchemaType.JSON, "{'pattern':'a{1000}b{1000}'}");
    Schema xml =
        parse(
            SchemaType.XSD,
            xsd(
                "",
                "<x:simpleType name='t'><x:restriction base='x:string'><x:pattern value='a{2000}'/></x:restriction></x:simpleType>"));

    assertThat(SchemaParser.weight(json)).isGreaterThan(16_000);
    assertThat(SchemaParser.weight(xml)).isGreaterThan(16_000);
  }

  @Test
  void protobufMembersRepeatTheirScope() {
    String name = "n".repeat(100_000);
    var inPackage = FileDescriptorProto.newBuilder().setPackage(name);
    var inEnum =
        FileDescriptorProto.newBuilder()
            .addEnumType(EnumDescriptorProto.newBuilder().setName(name));
    for (var file : List.of(inPackage, inEnum)) {
      var type =
          file.getEnumTypeCount() == 0
              ? file.addEnumTypeBuilder().setName("E")
              : file.getEnumTypeBuilder(0);
      for (int i = 0; i < 20_000; i++) {
        type.addValueBuilder().setName("V" + i).setNumber(i);
      }
      rejectsSchema(
          SchemaType.PROTOBUF,
          Base64.getEncoder().encodeToString(file.build().toByteArray()),
          "longer than 500 characters");
    }
  }

  @Test
  void protobufImportsCopyTheirFile() {
    var references =
        Map.of("a", parse(SchemaType.PROTOBUF, repeat(10_000, i -> "message M" + i + " {}\n")));

    assertThat(
            SchemaParser.parse(SchemaType.PROTOBUF, "import \"a\";".repeat(1_000), references)
                .references())
        .hasSize(1);
    rejectsSchema(SchemaType.PROTOBUF, "import 'a';".repeat(1_001), "1000 imports");
  }

  @Test
  void xsdDeclarationsRepeatTheirNamespace() {
    rejectsSchema(
        SchemaType.XSD,
        xsd(
            "targetNamespace='" + "n".repeat(200_000) + "'",
            repeat(10_000, i -> "<x:element name='e" + i + "'/>")),
        "longer than 1000 characters");
  }

  @Test
  void xsdTypesCopyTheirAttributes() {
    String group = repeat(5_000, i -> "<x:attribute name='a" + i + "'/>");
    String types =
        repeat(
            5_000,
            i -> "<x:complexType name='t" + i + "'><x:attributeGroup ref='g'/></x:complexType>");

    rejectsSchema(
        SchemaType.XSD,
        xsd("", "<x:attributeGroup name='g'>" + group + "</x:attributeGroup>" + types),
        "work limit");
  }

  @Test
  void aStoredSchemaMayExceedTheLimitsOfRegistration() {
    Map.of(
            SchemaType.AVRO,
            "{'type':'fixed','size':1,'name':'%s.F','aliases':[%s'a']}"
                .formatted("n".repeat(490), "'a',".repeat(35_000)),
            SchemaType.JSON,
            "{'$id':'funes://a/%s/','allOf':[%s{}]}"
                .formatted("n".repeat(10_000), "{'$comment':''},".repeat(2_000)),
            SchemaType.PROTOBUF,
            "import 'google/protobuf/empty.proto';".repeat(1_001),
            SchemaType.XSD,
            xsd("targetNamespace='" + "n".repeat(1_001) + "'", "<x:element name='e'/>"))
        .forEach((type, text) -> {
          assertThat(SchemaParser.parseStored(type, text.replace('\'', '"'), Map.of()).type())
              .isEqualTo(type);
          rejectsSchema(type, text, " than ");
        });
  }

  @Test
  void xmlElementsRepeatTheirDefault() {
    Schema schema =
        parse(
            SchemaType.XSD,
            xsd(
                "",
                "<x:element name='r'/><x:element name='e' type='x:string' default='"
                    + "d".repeat(200_000)
                    + "'/>"));

    assertThat(schema.toJson(bytes("<r><e/></r>"))).contains("ddd");
    assertThatThrownBy(() -> schema.decode(bytes("<r>" + "<e/>".repeat(10_000) + "</r>")))
        .hasMessageContaining("with its defaults");
  }
}
