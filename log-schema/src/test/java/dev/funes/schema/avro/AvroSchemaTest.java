package dev.funes.schema.avro;

import static dev.funes.schema.Samples.bytes;
import static dev.funes.schema.Samples.hex;
import static dev.funes.schema.Samples.json;
import static dev.funes.schema.Samples.parse;
import static dev.funes.schema.Samples.rejectsSchema;
import static dev.funes.schema.Samples.rejectsValue;
import static dev.funes.schema.Samples.repeat;
import static dev.funes.schema.Samples.roundTrip;
import static dev.funes.schema.SchemaType.AVRO;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.schema.Samples;
import dev.funes.schema.Schema;
import dev.funes.schema.parser.SchemaParser;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.io.DecoderFactory;
import org.junit.jupiter.api.Test;

class AvroSchemaTest {
  private static final String ORDER =
      """
      {'type':'record','name':'Order','namespace':'shop','fields':[{'name':'id','type':'long'},
       {'name':'note','type':['null','string'],'default':null},
       {'name':'state','type':{'type':'enum','name':'State','symbols':['NEW','PAID']},'default':'NEW'},
       {'name':'items','type':{'type':'array','items':{'type':'record','name':'Item','fields':[
         {'name':'price','type':{'type':'bytes','logicalType':'decimal','precision':6,'scale':2}}]}}},
       {'name':'rates','type':{'type':'map','values':'float'},'default':{}}]}
      """;
  private static final String VALUE =
      "{'id':-7,'note':'é','state':'PAID','items':[{'price':-1.50}],'rates':{'a':0.1}}";

  @Test
  void encodesWhatTheLibraryReads() throws IOException {
    Schema schema = parse(AVRO, ORDER);
    byte[] value = schema.fromJson(bytes(VALUE).array());
    var reader = new GenericDatumReader<>(new org.apache.avro.Schema.Parser().parse(json(ORDER)));

    assertThat(reader.read(null, DecoderFactory.get().binaryDecoder(value, null)).toString())
        .contains(json("'id': -7, 'note': 'é', 'state': 'PAID'"), json("{'a': 0.1}"));
    assertThat(roundTrip(schema, VALUE)).isEqualTo(VALUE);
    assertThat(roundTrip(schema, "{'id':1,'note':{'string':'x'},'items':[]}"))
        .isEqualTo("{'id':1,'note':'x','state':'NEW','items':[],'rates':{}}");
    Samples.survivesDamage(schema, value);
  }

  @Test
  void namesTheFieldOfAnInvalidValue() {
    Schema schema = parse(AVRO, ORDER);
    rejectsValue(
        schema,
        "{'id':1,'items':[{'price':1},{'price':1.234}]}",
        "field items[1].price: expected at most 6 digits");
    rejectsValue(schema, "{'id':1,'items':[],'nope':1}", "field nope: Order has no such field");
    rejectsValue(schema, "{'items':[]}", "field id: the field is missing");
    rejectsValue(schema, hex("020202ff"), "field note: the string is not valid UTF-8");
    rejectsValue(schema, hex("020008"), "field state: the enum has no index 4");
    rejectsValue(schema, hex("020000000000"), "1 bytes follow");
  }

  @Test
  void boundsCountsLengthsAndRecursion() {
    Schema nulls = parse(AVRO, "{'type':'array','items':'null'}");
    rejectsValue(nulls, hex("feffffffffffffff7f"), "more than 500000 items");
    rejectsValue(nulls, hex("80b51800"), "work limit");
    rejectsValue(parse(AVRO, "'bytes'"), hex("feffffff0f"), "ends too early");
    rejectsValue(parse(AVRO, record("{'name':'a','type':'R'}")), hex(""), "deeper than 64");
    rejectsSchema(AVRO, record("{'name':'a','type':'R','default':{}}"), "deeper than 64");
    rejectsSchema(
        AVRO, record("{'name':'a','type':'int','default':'x'}"), "default of R.a is invalid");
    rejectsSchema(AVRO, record("{'name':'a','type':'Nope'}"), "Nope");
    rejectsSchema(AVRO, "'Nope'", "Nope");
  }

  @Test
  void handlesTypesThatDoubleAtEveryLevel() {
    String levels =
        repeat(
            80,
            i ->
                ",{'type':'record','name':'T%d','fields':[{'name':'a','type':'T%d'},{'name':'b','type':'T%d'}]}"
                    .formatted(i + 1, i, i));
    Function<String, Schema> schema =
        leaf ->
            parse(
                AVRO,
                "[{'type':'record','name':'T0','fields':[{'name':'x','type':'"
                    + leaf
                    + "'}]}"
                    + levels
                    + "]");
    Schema empty = schema.apply("null");

    rejectsValue(empty, hex("64"), "work limit");
    assertThat(empty.problemsReading(schema.apply("int"))).first().asString().contains("field x");
  }

  @Test
  void ignoresClassNames() {
    assertThat(roundTrip(parse(AVRO, "{'type':'string','java-class':'java.net.URL'}"), "'no url'"))
        .isEqualTo("'no url'");
  }

  @Test
  void agreesWithTheLibraryOnCompatibility() {
    List<String> types =
        List.of(
            "'int'",
            "'long'",
            "'float'",
            "'string'",
            "'bytes'",
            "['null','int']",
            "['null','double','string']",
            "{'type':'array','items':'int'}",
            "{'type':'array','items':'long'}",
            "{'type':'fixed','name':'F','size':1}",
            "{'type':'fixed','name':'F','size':2}",
            "{'type':'enum','name':'E','symbols':['A']}",
            "{'type':'enum','name':'E','symbols':['A','B']}",
            "{'type':'enum','name':'E','symbols':['A'],'default':'A'}",
            record(""),
            record("{'name':'a','type':'int'}"),
            record("{'name':'a','type':'long','default':0}"),
            record("{'name':'b','aliases':['a'],'type':'int'}"));
    for (String reader : types) {
      for (String writer : types) {
        var expected =
            SchemaCompatibility.checkReaderWriterCompatibility(
                new org.apache.avro.Schema.Parser().parse(json(reader)),
                new org.apache.avro.Schema.Parser().parse(json(writer)));
        assertThat(parse(AVRO, reader).problemsReading(parse(AVRO, writer)).isEmpty())
            .as("%s reads %s", reader, writer)
            .isEqualTo(expected.getResult().getIncompatibilities().isEmpty());
      }
    }
  }

  @Test
  void resolvesReferencesOfReferences() {
    Schema id = parse(AVRO, "{'type':'fixed','name':'a.Id','size':1}");
    Schema inner =
        SchemaParser.parse(
            AVRO, json(record("{'name':'id','type':'a.Id','default':'x'}")), Map.of("a.Id", id));
    Schema outer = SchemaParser.parse(AVRO, json("['R','a.Id']"), Map.of("R", inner));

    assertThat(roundTrip(outer, "{}")).isEqualTo("{'id':'eA=='}");
    assertThat(
            parse(AVRO, "/* c */ {'size':1,'namespace':'a','name':'Id','type':'fixed'}")
                .canonical())
        .isEqualTo(id.canonical());
  }

  @Test
  void textThatLooksLikeBase64StaysAString() {
    Schema schema = parse(AVRO, "['bytes','string']");

    assertThat(schema.fromJson(bytes("'paid'").array())).containsExactly(2, 8, 'p', 'a', 'i', 'd');
    assertThat(schema.fromJson(bytes("{'bytes':'paid'}").array())).startsWith(0, 6);
  }

  private static String record(String fields) {
    return "{'type':'record','name':'R','fields':[" + fields + "]}";
  }

  @Test
  void propertiesAndLogicalTypesBelongToTheIdentity() {
    assertThat(List.of("4", "4.0", "5", "4,'scale':2", "4,'connect.name':'a'", "4,'doc':'a'"))
        .map(rest ->
            parse(AVRO, "{'type':'bytes','logicalType':'decimal','precision':" + rest + "}")
                .canonical())
        .doesNotHaveDuplicates();
  }
}
