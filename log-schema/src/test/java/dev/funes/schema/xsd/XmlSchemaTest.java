package dev.funes.schema.xsd;

import static dev.funes.schema.Samples.bytes;
import static dev.funes.schema.Samples.json;
import static dev.funes.schema.Samples.parse;
import static dev.funes.schema.Samples.rejectsSchema;
import static dev.funes.schema.Samples.rejectsValue;
import static dev.funes.schema.Samples.repeat;
import static dev.funes.schema.Samples.roundTrip;
import static dev.funes.schema.SchemaType.XSD;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.schema.Samples;
import dev.funes.schema.Schema;
import dev.funes.schema.parser.SchemaParser;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

public class XmlSchemaTest {
  private static final String ORDER =
      xsd(
          """
          <element name='order'><complexType><sequence>
            <element name='note' type='string' nillable='true'/>
            <element name='price' minOccurs='2' maxOccurs='99999'><complexType><simpleContent><extension base='decimal'>
              <attribute name='paid' type='boolean'/></extension></simpleContent></complexType></element>
            <element name='tag' type='string' minOccurs='0' maxOccurs='unbounded'/>
          </sequence><attribute name='id' type='long'/></complexType></element>
          """);
  private static final String VALUE =
      "<order id='7'><note>é</note><price paid='1'>1.50</price><price>2</price><tag/></order>";

  @Test
  void decodesWithTheTypesOfTheSchema() {
    Schema schema = parse(XSD, ORDER);
    String expected = "{'@id':7,'note':'é','price':[{'@paid':true,'#text':1.50},2],'tag':['']}";
    assertThat(roundTrip(schema, VALUE)).isEqualTo(expected);
    assertThat(
            schema.toJson(
                ByteBuffer.wrap(
                    ("<?xml version='1.0' encoding='ISO-8859-1'?>" + VALUE).getBytes(ISO_8859_1))))
        .isEqualTo(json(expected));
    rejectsValue(
        schema,
        VALUE.replace(">2<", ">x<"),
        "field price[1]: 'x' is not a valid value for 'decimal'");
    Samples.survivesDamage(
        parse(XSD, xsd("<element name='a' type='int'/>")), bytes("<a>1</a>").array());
  }

  @Test
  void countsOccurrencesCorrectlyOnManyThreads() {
    Schema schema = parse(XSD, ORDER.replace("99999", "2"));
    assertThat(
            IntStream.range(0, 500)
                .parallel()
                .mapToObj(i -> schema.decode(bytes(VALUE)))
                .distinct())
        .hasSize(1);
  }

  @Test
  void boundsPatterns() {
    Schema words = pattern("([a-z]+ ?)*\\d|[\\i-[:]][\\c-[:]]*!");
    words.validate(bytes("<a>some ordinary words that match this pattern 1</a>"));
    Schema language = parse(XSD, xsd("<element name='a' type='language'/>"));
    language.validate(bytes("<a>en-GB</a>"));
    rejectsValue(language, "<a>" + "a-".repeat(400_000) + "a</a>", "limit");
    rejectsSchema(
        XSD,
        xsd("<annotation><documentation xml:lang='" + "a-".repeat(99) + "a'/></annotation>"),
        "xml:lang");
    rejectsValue(words, "<a>no match</a>", "not facet-valid");
    rejectsValue(words, "<a>" + "a".repeat(200_000) + "</a>", "limit");
    rejectsValue(pattern("(a|a){60}b"), "<a>" + "a".repeat(60) + "</a>", "work limit");
    rejectsSchema(XSD, restricted("<pattern value='(a{999}){999}'/>"), "2500 parts");
    rejectsSchema(
        XSD,
        restricted("<pattern value='(a|a){60}b'/>")
            .replace("name='a'", "name='a' default='" + "a".repeat(60) + "'"),
        "limit");
  }

  @Test
  void boundsContentModelsAndTypes() {
    rejectsSchema(
        XSD,
        content(
            "<sequence maxOccurs='999'><sequence maxOccurs='999'><element name='b'/><element name='c'/></sequence></sequence>"),
        "more than 1000 elements");
    String either = "<element ref='t:x'/><element ref='t:y'/></choice>";
    rejectsSchema(
        XSD,
        content(
                "<sequence><choice maxOccurs='unbounded'>"
                    + either
                    + "<element ref='t:x'/>"
                    + ("<choice>" + either).repeat(40)
                    + "</sequence>")
            .replace("<schema ", "<schema targetNamespace='t' ")
            .replace("</schema>", "<element name='x'/><element name='y'/></schema>"),
        "ambiguous");
    rejectsSchema(
        XSD,
        xsd(repeat(
                50,
                i ->
                    "<simpleType name='u%d'><union memberTypes='t:u%d t:u%d'/></simpleType>"
                        .formatted(i, i + 1, i + 1)))
            .replace("<schema ", "<schema targetNamespace='t' "),
        "union members");
    rejectsValue(parse(XSD, xsd("<element name='a'/>")), "<a>".repeat(10_000), "deeper than 64");
  }

  @Test
  void resolvesReferencesOfReferences() {
    Schema id = parse(XSD, xsd("<simpleType name='id'><restriction base='int'/></simpleType>"));
    Schema middle =
        SchemaParser.parse(
            XSD,
            xsd("<include schemaLocation='id.xsd'/>")
                .replace("<schema ", "<schema targetNamespace='t' "),
            Map.of("id.xsd", id));
    Schema outer =
        SchemaParser.parse(
            XSD,
            xsd("<import namespace='t' schemaLocation='m.xsd'/><element name='a' type='t:id'/>"),
            Map.of("m.xsd", middle));
    assertThat(roundTrip(outer, "<a>1</a>")).isEqualTo("1");
    assertThat(outer.problemsReading(id)).singleElement().asString().contains("NONE");
  }

  public static String xsd(String body) {
    return "<schema xmlns='http://www.w3.org/2001/XMLSchema' xmlns:t='t'>" + body + "</schema>";
  }

  private static String content(String model) {
    return xsd("<element name='a'><complexType>" + model + "</complexType></element>");
  }

  private static String restricted(String facets) {
    return xsd(
        "<element name='a'><simpleType><restriction base='string'>"
            + facets
            + "</restriction></simpleType></element>");
  }

  private static Schema pattern(String pattern) {
    return parse(XSD, restricted("<pattern value='" + pattern + "'/>"));
  }

  @Test
  void aDoctypeMayDeclareEntitiesAndDefaultsWithinLimits() {
    String doctype =
        "<?xml version='1.0'?><!-- c -->\n<!DOCTYPE schema PUBLIC '-//W3C//DTD XMLSchema 200102//EN'\n 'XMLSchema.dtd' [SUBSET]>";
    String body = xsd("<element name='&n;'/>");
    String text =
        doctype.replace(
                "SUBSET", "<!ENTITY % p ''><!ENTITY n 'a'><!ATTLIST element type CDATA 'int'>")
            + body;
    Schema schema = parse(XSD, text);

    assertThat(roundTrip(schema, "<a>1</a>")).isEqualTo("1");
    assertThat(schema.canonical())
        .isNotEqualTo(parse(XSD, text.replace("'int'", "'long'")).canonical());
    rejectsSchema(XSD, doctype.replace("SUBSET", "") + body, "not declared (line 3)");
    String doubling = repeat(40, i -> "<!ENTITY e%d '&e%d;&e%d;'>".formatted(i, i + 1, i + 1));
    rejectsSchema(
        XSD,
        doctype.replace("SUBSET", doubling + "<!ENTITY e40 ''><!ENTITY n '&e0;'>") + body,
        "entity expansions");
    rejectsSchema(
        XSD,
        doctype.replace("SUBSET", "<!ATTLIST a b CDATA '" + "x".repeat(50_000) + "'>")
            + xsd("<a/>".repeat(100)),
        "expands to more than");
  }

  @Test
  void aLargeAnnotatedDocumentMayBeIncludedUnderTwoNames() {
    String note =
        "<annotation><documentation>" + "words ".repeat(500) + "</documentation></annotation>";
    Schema common =
        parse(
            XSD,
            xsd(repeat(800, i -> "<element name='e" + i + "' type='int'>" + note + "</element>")));
    Schema middle =
        SchemaParser.parse(XSD, xsd("<include schemaLocation='c.xsd'/>"), Map.of("c.xsd", common));
    Schema outer =
        SchemaParser.parse(
            XSD,
            xsd("<include schemaLocation='../c.xsd'/><include schemaLocation='../m.xsd'/>"),
            Map.of("../c.xsd", common, "../m.xsd", middle));

    assertThat(roundTrip(outer, "<e799>1</e799>")).isEqualTo("1");
    rejectsValue(outer, "<e799>x</e799>", "integer");
    rejectsSchema(
        XSD,
        xsd("<element name='a' default='" + "x".repeat(1 << 20) + "'/>"),
        "without annotations");
  }
}
