package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.record.SchemaHeader;
import dev.funes.server.testing.FunesCluster;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Queries, lookups and copies of records with several versions or types. */
@Tag("cluster")
class SchemaEvolutionTest extends SqlFixture {

  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  SchemaEvolutionTest() {
    super(CLUSTER);
  }

  private static final String EVENT =
      "{'name':'e','type':[{'type':'record','name':'Opened','fields':[{'name':'id','type':'int'}]},{'type':'record','name':'Closed','fields':[{'name':'id','type':'int'}]}]}";

  @Test
  void oldAvroRecordsGetTheCurrentNamesDefaultsAndUnits() {
    avro(
        "pay-value",
        "{'name':'amount','type':'int'},{'name':'at','type':{'type':'long','logicalType':'timestamp-millis'}}");
    topic("pay", "a={'amount':10,'at':2000}");
    cli.run("queue", "create", "early", "--topic=pay", "--filter=json.at == 2000 && !has(json.cur)")
        .succeeded();
    avro(
        "pay-value",
        "{'name':'total','aliases':['amount'],'type':'long'},{'name':'at','type':{'type':'long','logicalType':'timestamp-micros'}},{'name':'cur','type':'string','default':'EUR'}");
    run("produce pay -K =", "b={'total':5,'at':1000000}");

    assertThat(rows("select json.* from pay"))
        .containsExactly("10,1970-01-01 00:00:02+00,EUR", "5,1970-01-01 00:00:01+00,EUR");
    assertThat(
            rows("select sum(json.total), sum(json.amount) from pay", "--filter=json.cur == 'EUR'"))
        .containsExactly("15,10");
    assertThat(rows("select key from pay", "--filter=json.amount == 10 && json.at == 2000000"))
        .containsExactly("a");
    assertThat(rows("select key from pay", "--filter=json.cur == 'EUR' // as written"))
        .containsExactly("b");
    assertThat(run("queue consume early -n 1 -f %k", "")).isEqualTo("a");
    assertCopyIsExact("pay");
  }

  @Test
  void aVersionThatCannotReadOlderRecordsFailsTheQuery() {
    avro("chain-value", "{'name':'a','type':'int'}");
    topic("chain", "k={'a':1}");
    avro("chain-value", "{'name':'b','aliases':['a'],'type':'int'}");
    avro("chain-value", "{'name':'c','aliases':['b'],'type':'int'}");
    cli.run("sql", "select sum(json.c) from chain").failedWith(ExitCode.FAILED, "cannot read all");
  }

  @Test
  void protobufRecordsHaveTheTypeThatTheyName() {
    String file =
        """
        syntax = 'proto3';
        import 'google/protobuf/timestamp.proto';
        import 'google/protobuf/duration.proto';
        import 'confluent/type/decimal.proto';
        message Item { float price = 1; }
        message Order {
          enum State { NEW = 0; %s = 1; }
          double price = 1; google.protobuf.Timestamp at = 2; google.protobuf.Duration took = 3; confluent.type.Decimal fee = 4; %s
        }
        """;
    run(
        "schema register shop-value - --type protobuf",
        file.formatted("DONE", "State status = 5;"));
    run("topic create shop", "");
    run(
        "produce shop --message Order",
        "{'price':1234567.89,'at':'2026-05-01T08:00:00Z','took':'9s','fee':{'value':'BBo=','scale':2},'status':'DONE'}\n{'at':'0001-01-01T00:00:00Z','took':'120s','fee':{'value':'BQ=='}}");
    run(
        "schema register shop-value - --type protobuf",
        file.formatted("SHIPPED", "State state = 5; bool gift = 6;"));

    assertThat(
            rows(
                "select max(json.price), max(json.took), sum(json.fee), count_if(json.at > '2026-05-01 12:00:00'), count_if(json.state = 'SHIPPED' and not json.gift) from shop"))
        .containsExactly("1234567.89,120s,15.50,0,1");
    assertThat(rows("select json.fee.scale from shop", "--filter=json.state == 'SHIPPED'"))
        .containsExactly("2");
    assertCopyIsExact("shop");
  }

  @Test
  void unionsKeepTheirBranch() {
    avro("doors-value", EVENT);
    topic("doors", "a={'e':{'Closed':{'id':1}}}");
    cli.run("produce", "doors", "{\"e\":{\"id\":2}}")
        .failedWith(ExitCode.USAGE, "/e fits both Opened and Closed");
    run("produce doors", "{'e':{'Opened':{'id':2}}}");
    assertThat(rows("select json.e.id, json.e['#type'] from doors"))
        .containsExactly("1,Closed", "2,Opened");
    assertThat(rows("select key from doors", "--filter=json.e['#type'] == 'Closed'"))
        .containsExactly("a");
    assertCopyIsExact("doors");
  }

  @Test
  void aKeyIsFoundInEveryVersion() {
    avro("users-key", "{'name':'id','type':'long'}");
    topic("users", "{'id':1}=old", "{'id':2}=other");
    avro(
        "users-key",
        "{'name':'id','type':'long'},{'name':'region','type':'string','default':'EU'}");
    run("produce users -K =", "{'id':1}=new\n{'id':1,'region':'US'}=far");

    assertThat(run("get users {\"id\":1}", "")).isEqualTo("new\n");
    assertThat(run("get users {\"region\":\"EU\",\"id\":2}", "")).isEqualTo("other\n");
    assertThat(run("replay users --key {\"id\":1,\"region\":\"EU\"}", "")).isEqualTo("old\nnew\n");
    assertThat(rows("select count(distinct key), count_if(key.region = 'EU') from users"))
        .containsExactly("3,3");
    run("produce users -Z -K =", "{'id':1}=");
    cli.run("get", "users", "{\"id\":1}").failedWith(ExitCode.NOT_FOUND, "no value");
    assertCopyIsExact("users");
  }

  @Test
  void headersNameTheSchemasOfKeysAndValues() {
    avro("Day", "{'name':'day','type':{'type':'int','logicalType':'date'}}");
    run("schema register days-key - --type avro", "'string'");
    run("topic create days --schema Day", "");
    run("topic create unchecked", "");
    String record =
        "{'key_base64':'Ams=','value_base64':'%s','headers':[{'name':'__key_schema_id','value_base64':'"
            + header("days-key")
            + "'},{'name':'__value_schema_id','value_base64':'%s'}]}";
    for (String name : List.of("days", "unchecked")) {
      run("produce " + name + " -f json --no-encode", record.formatted("Ag==", header("Day")));
      assertThat(rows("select key, json.day from " + name, "--filter=key == 'k' && json.day == 1"))
          .containsExactly("k,1970-01-02");
      assertThat(run("get " + name + " k --decode", "")).isEqualTo("{\"day\":1}\n");
    }
    Map.of(
            "follow the end",
            record.formatted("AgI=", header("Day")),
            "not a version",
            record.formatted("Ams=", header("days-key")))
        .forEach((problem, input) ->
            assertThat(
                    cli.runWithInput(
                            input.replace('\'', '"').getBytes(UTF_8),
                            "produce",
                            "days",
                            "-f=json",
                            "--no-encode")
                        .err())
                .contains(problem));
    run("produce days -f json", run("replay days -f json", ""));
    assertCopyIsExact("days");
  }

  @Test
  void anXmlElementHasItsTextWithOrWithoutAttributes() {
    run(
        "schema register bill - --type xsd",
        """
        <schema xmlns='http://www.w3.org/2001/XMLSchema'><element name='bill'><complexType><sequence><element name='amount'><complexType><simpleContent>
        <extension base='decimal'><attribute name='cur'/></extension></simpleContent></complexType></element></sequence></complexType></element></schema>
        """);
    topic(
        "bills --schema bill",
        "a=<bill><amount>5</amount></bill>",
        "b=<bill><amount cur='EUR'>10.50</amount></bill>");
    assertThat(rows("select sum(json.amount.\"#text\") from bills")).containsExactly("15.50");
  }

  @Test
  void aJsonKeyThatWouldLoseItsLayoutIsRejected() {
    run("schema register spaced-key - --type json", "{'type':'object'}");
    topic("spaced", "{'id': 1}=a", "{'id':2}=b");
    cli.runWithInput(
            run("replay spaced --decode -f json", "").getBytes(UTF_8),
            "produce",
            "spaced",
            "-f=json")
        .failedWith(ExitCode.USAGE, "line 1: the key");
    run("produce spaced -f json", run("replay spaced --from 1 --decode -f json", ""));
  }

  private void avro(String subject, String fields) {
    run(
        "schema register " + subject + " - --type avro",
        "{'type':'record','name':'R','fields':[" + fields + "]}");
  }

  private String header(String subject) {
    try (Admin admin = Admin.open(config)) {
      return Base64.getEncoder()
          .encodeToString(
              SchemaHeader.encode(
                  UUID.fromString(admin.schemas().get(subject, 1).schema().guid()), new byte[0]));
    }
  }

  private void assertCopyIsExact(String topic) {
    Supplier<String> stored =
        () -> run("replay " + topic + " -f json", "").replaceAll("\"offset\":\\d+", "");
    String before = stored.get();
    run("produce " + topic + " -f json", run("replay " + topic + " --decode -f json", ""));
    assertThat(stored.get()).isEqualTo(before + before);
  }
}
