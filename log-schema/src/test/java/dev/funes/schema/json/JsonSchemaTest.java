package dev.funes.schema.json;

import static dev.funes.schema.Samples.bytes;
import static dev.funes.schema.Samples.json;
import static dev.funes.schema.Samples.parse;
import static dev.funes.schema.Samples.rejectsSchema;
import static dev.funes.schema.Samples.rejectsValue;
import static dev.funes.schema.Samples.repeat;
import static dev.funes.schema.Samples.roundTrip;
import static dev.funes.schema.SchemaType.JSON;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.schema.Samples;
import dev.funes.schema.Schema;
import dev.funes.schema.parser.SchemaParser;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonSchemaTest {
  @ParameterizedTest
  @ValueSource(strings = {"draft-04", "draft-06", "draft-07", "draft/2019-09", "draft/2020-12"})
  void namesTheFieldOfAnInvalidValue(String draft) {
    String header = "{'$schema':'https://json-schema.org/" + draft + "/schema',";
    Schema schema =
        parse(
            JSON,
            header
                + """
                'required':['id'],'additionalProperties':false,'properties':{'id':{'pattern':'^[\\\\u0061-z]+\\\\u0031?$'},
                 'tags':{'uniqueItems':true,'items':{'enum':[1,'a']}},'next':{'$ref':'#'},'n':{'type':'integer'}}}
                """);
    assertThat(roundTrip(schema, "\uFEFF{'id':'a1', 'tags':[1.0]}\r\n"))
        .isEqualTo("{'id':'a1','tags':[1.0]}");
    rejectsValue(schema, "{'id':'a','next':{}}", "field next.id: the required field is missing");
    rejectsValue(schema, "{'id':'A'}", "field id: does not match the regex pattern ^[");
    rejectsValue(
        schema,
        "{'id':'a','tags':[1,2]}",
        "field tags[1]: does not have a value in the enumeration");
    rejectsValue(schema, "{'id':'a','tags':[1,1.0]}", "field tags: must have only unique items");
    rejectsValue(schema, "{'id':'a','n':'1'}", "field n: string found, integer expected");
    rejectsValue(schema, "{'id':'a','x\\u001b':1}", "field x : the schema has no such field");
    rejectsValue(schema, "{'id':'a','id':'b'}", "field id: the field appears twice");
    rejectsSchema(JSON, header + "'type':'strnig'}", "field type");
    Samples.survivesDamage(schema, bytes("{'id':'a','n':12}").array());
  }

  @Test
  void aDynamicReferenceThatCannotBeResolvedRejectsTheValue() {
    Schema schema =
        parse(
            JSON,
            "{'$schema':'https://json-schema.org/draft/2020-12/schema','items':{'$dynamicRef':'absent.json#x'}}");
    rejectsValue(schema, Samples.bytes("[1]"), "absent.json is not among the references");
  }

  @Test
  void boundsValues() {
    Schema schema = parse(JSON, "{'id':'old','multipleOf':0.1}");
    rejectsValue(schema, "1e999999999", "more than 1000 digits");
    rejectsValue(schema, "1".repeat(2000), "1000");
    rejectsValue(schema, "[".repeat(100_000), "deeper than 64");
    rejectsValue(schema, "[" + "0,".repeat(500_000) + "0]", "more than 500000");
    rejectsValue(schema, "1 2", "more text follows");
  }

  @Test
  void boundsPatternsAndReferences() {
    rejectsValue(
        parse(JSON, "{'pattern':'^(a+)+$'}"), "'" + "a".repeat(5000) + "!'", "does not match");
    rejectsValue(pattern("^(?=a)(a+)+\\1$"), "'" + "a".repeat(60) + "!'", "limit");
    rejectsValue(pattern("(?:|)".repeat(60) + "(?!)"), "''", "limit");
    rejectsValue(pattern("(?:(?:(?:){99999}){99999}){99999}b"), "'a'", "limit");
    rejectsValue(pattern("^(?=a)(a|b)*$"), "'" + "a".repeat(1_000_000) + "'", "too long");
    rejectsSchema(JSON, "{'pattern':'(?i)a'}", "flag");
    rejectsSchema(JSON, "{'pattern':'(?=a'}", "not supported");
    rejectsSchema(JSON, "{'$ref':'#'}", "deeper than 400");
    rejectsSchema(JSON, "{'$ref':'#/nope'}", "/nope");
    rejectsSchema(JSON, chain(6000, "{'$ref':'#/$defs/%d'}"), "deeper than 400");
    rejectsSchema(
        JSON, chain(60, "{'allOf':[{'$ref':'#/$defs/%1$d'},{'$ref':'#/$defs/%1$d'}]}"), "limit");
  }

  @Test
  void resolvesReferencesOfReferences() {
    Schema id = parse(JSON, "{'definitions':{'id':{'type':'integer'}}}");
    Schema item =
        SchemaParser.parse(
            JSON, json("{'items':{'$ref':'id.json#/definitions/id'}}"), Map.of("id.json", id));
    Schema order =
        SchemaParser.parse(
            JSON,
            json("{'$id':'urn:x','properties':{'a':{'$ref':'app://x/item'}}}"),
            Map.of("app://x/item", item));
    rejectsValue(order, "{'a':[1,true]}", "field a[1]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'type':'number'} | {'type':'integer'} |
          {'type':'integer'} | {'type':'number'} | does not include
          {'enum':[1,2]} | {'enum':[1]} |
          {'enum':[1]} | {'enum':[1,2]} | value 2
          {'maximum':5} | {'exclusiveMaximum':5} |
          {'exclusiveMaximum':5} | {'maximum':5} | exclusiveMaximum
          {'required':['a']} | {'title':'x'} | field a: the reader requires it
          {'properties':{'a':{'type':'null'}}} | {'additionalProperties':false} |
          {'properties':{'a':{'type':'null'}}} | {} | additionalProperties
          {'additionalProperties':false} | {'properties':{'a':{}},'additionalProperties':false} | field a: the writer allows it
          {'items':{'maxLength':1}} | {'items':{'maxLength':2}} | maxLength 1
          {'oneOf':[{'type':'null'},{'type':'string'}]} | {'type':'string'} |
          {'oneOf':[{'type':'integer'},{'type':'number'}]} | {'type':'integer'} | oneOf
          {'items':{'$ref':'#'},'maxItems':3} | {'items':{'$ref':'#'},'maxItems':2} |
          {'$ref':'#/$defs/a','$defs':{'a':{'type':'null'}}} | {'$ref':'#/$defs/a','$defs':{'a':{'type':'string'}}} | does not include
          {'patternProperties':{'^n_':{'type':'integer'}},'properties':{'n_a':{'type':'number'}},'additionalProperties':false} | {'patternProperties':{'^n_':{'type':'integer'}},'additionalProperties':false} |
          {'patternProperties':{'^n_':{'type':'integer'}},'properties':{'n_a':{'minimum':1}}} | {'patternProperties':{'^n_':{'type':'integer'}}} | minimum
          {'not':{'const':1}} | {'not':{'const':2}} | involves not
          {'not':{'const':1},'minimum':0} | {'not':{'const':1},'minimum':1} |
          """)
  void namesBreakingChanges(String reader, String writer, String problem) {
    List<String> problems = parse(JSON, reader).problemsReading(parse(JSON, writer));
    if (problem == null) {
      assertThat(problems).isEmpty();
    } else {
      assertThat(problems).singleElement().asString().contains(problem);
    }
  }

  /** Each pattern also runs behind a lookahead, which needs the other engine. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ^(?!\\s*$).+ | a | \\u00a0
          ^\\p{Letter}+$ | é | 1
          ^\\p{Script=Greek}$ | λ | l
          ^[a-z]{1,2048}$ | abc | abc\\n
          ^\\S+$ | a | a\\u00a0
          ^[^\\s]+$ | a | \\ufeff
          ^[\\S&&]$ | & | \\u2028
          ^.$ | \\u0085 | \\r
          ^[[a]+$ | [a | b
          ^\\ud83d\\ude00$ | 😀 | a
          ^(?<the_letter>[ab])\\k<the_letter>\\1$ | aaa | aab
          (?<=a)b{2}? | abb | cbb
          """)
  void patternsFollowEcma262(String source, String matching, String other) {
    for (Schema schema : List.of(pattern(source), pattern("(?=)" + source))) {
      schema.validate(bytes("'" + matching + "'"));
      rejectsValue(schema, "'" + other + "'", "does not match");
    }
  }

  private static Schema pattern(String source) {
    return parse(JSON, "{'pattern':'" + source.replace("\\", "\\\\") + "'}");
  }

  private static String chain(int length, String link) {
    return "{'$ref':'#/$defs/0','$defs':{"
        + repeat(length, i -> "'" + i + "':" + link.formatted(i + 1) + ",")
        + "'"
        + length
        + "':{}}}";
  }
}
