package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.CleanupPolicy;
import dev.funes.client.CleanupSettings;
import dev.funes.client.Deduplication;
import dev.funes.client.LocalRetention;
import dev.funes.client.ProducerRecord;
import dev.funes.client.TopicSchema;
import dev.funes.client.TopicSettings;
import dev.funes.client.TransactionalProducer;
import dev.funes.record.Header;
import dev.funes.server.testing.FunesCluster;
import dev.funes.testing.LiveDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code funes sql}. */
@Tag("cluster")
class SqlCommandTest extends SqlFixture {

  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  SqlCommandTest() {
    super(CLUSTER);
  }

  @Test
  void topicsAreGroupedJoinedAndRestricted() {
    topic(
        "orders",
        "a={'who':'ann','total':19.99}",
        "b={'who':'bo','total':100.5}",
        "c={'who':'ann','total':5}");
    topic("pay.in -p 3", "a={'ok':true}", "b={'ok':false}");

    assertThat(
            cli.run(
                    "sql",
                    "select json.who, sum(json.total) total from orders group by 1 order by 1; -- all")
                .succeeded()
                .lines())
        .containsExactly("who   total", "ann   24.99", "bo   100.50");
    assertThat(rows("select key from orders where json.total > 100")).containsExactly("b");
    assertThat(
            rows("select o.json.who from orders o join \"pay.in\" p using (key) where p.json.ok"))
        .containsExactly("ann");
    assertThat(rows("with orders as (from orders), x as (from orders) select count(*) from x"))
        .containsExactly("3");
    assertThat(
            rows("select o['json']['total'], json.who.upper() from orders o", "--from=1", "--to=2"))
        .containsExactly("100.5,BO");
    assertThat(rows("select key from orders", "--filter=json.total < 6")).containsExactly("c");
    assertThat(rows("select json.who, sum(json.total) from orders group by 1", "--from=end"))
        .isEmpty();
    assertThat(rows("describe select json.* from orders").getFirst()).startsWith("who,VARCHAR");

    cli.run("sql", "from order_s").failedWith(ExitCode.NOT_FOUND, "did you mean 'orders'");
    cli.run("sql", "select json.woh from orders").failedWith(ExitCode.USAGE, "woh");
    cli.run("sql", "from pay.in_").failedWith(ExitCode.USAGE, "double quotes");
    cli.run("sql", "selec 1").failedWith(ExitCode.USAGE, "syntax error");
    cli.run("sql", "select 1; select 2").failedWith(ExitCode.USAGE, "one SELECT");
  }

  @Test
  void numbersStayExact() throws SQLException {
    String value =
        "{'a':9007199254740993,'b':123456789012345678901234567890,'c':0.12345678901234567890123}";
    topic("exact", "k=" + value);
    topic(
        "wide",
        "k={'a':1e999999999,'b':1e300,'c':[{},0.12345678901234567890123],'d':{'x':1,'X':2}}");

    assertThat(json("select json.* from exact")).containsExactly(value);
    assertThat(json("select json.* from wide"))
        .containsExactly(
            "{'a':'1E+999999999','b':1e300,'c':[{},'0.12345678901234567890123'],'d':{'x':1,'X':2}}");
    assertThat(parquet("select sum(json.a), sum(json.c) from exact"))
        .containsExactly(
            "DECIMAL(38,0) 9007199254740993", "DECIMAL(38,23) 0.12345678901234567890123");
  }

  @Test
  void aLateValueWidensTheTypes() {
    topic("late", "k={'n':1,'e':null}\n".repeat(13_000) + "k={'n':0.25,'e':7,'extra':'x'}");

    assertThat(rows("select sum(json.n), count(*) from late")).containsExactly("13000.25,13001");
    assertThat(rows("select max(json.extra) from late")).containsExactly("x");
    assertThat(rows("select count(*) from late where json.e > 5")).containsExactly("1");
    assertThat(rows("select json.* from late"))
        .hasSize(13_001)
        .startsWith("1.00,,")
        .endsWith("0.25,7,x");
  }

  @Test
  void undecodableValuesFailAQueryOfTheirFieldsUnlessItIsLenient() {
    topic(
        "mixed",
        "a=42",
        "b={'n':1}",
        "c={'n':'x",
        "d={'n':'\\ud800'}",
        "e=\0\0\0\7\7?",
        "f=\uFEFF{'n':2}");

    var result =
        cli.run(
                "sql",
                "select count(*), sum(a.json.n + b.json.n) from mixed a join mixed b using (key)",
                "-f=csv",
                "--lenient")
            .succeeded();

    cli.run("sql", "select sum(json.n) from mixed")
        .failedWith(ExitCode.FAILED, "offset 0 of partition 0");
    assertThat(
            cli.run(
                    "sql",
                    "select key from mixed where json is null order by 1",
                    "-f=csv",
                    "--to=3")
                .succeeded()
                .lines())
        .containsExactly("key", "a", "c");
    assertThat(result.lines()).endsWith("6,6");
    assertThat(result.err())
        .hasLineCount(2)
        .contains("3 values of mixed", "json.n in mixed include", "offset 0 of partition 0");
  }

  @Test
  void numbersWithoutANumericTypeAreReported() {
    topic("stray", "a={'n':9,'o':{'x':9},'s':'a'}", "b={'n':10,'o':{'x':10}}", "c={'n':'','o':[]}");

    for (String query :
        List.of(
            "select max(json.n) from stray",
            "select json.n from stray order by 1",
            "select json.n as m from stray order by m",
            "select max(m) from (select json.n m from stray)",
            "select max(case when true then json.n end) from stray")) {
      cli.run("sql", query)
          .failedWith(
              ExitCode.FAILED, "as text, such as at offset 2 of partition 0; write cast(json.n");
    }
    assertThat(rows("select max(try_cast(json.n as int)), max(json.s) from stray"))
        .containsExactly("10,a");
    assertThat(rows("select json.n from stray where json.n = '9'")).containsExactly("9");
    assertThat(rows("select max(json.o.x) from stray")).containsExactly("10");
    assertThat(rows("select json.* from stray")).hasSize(3);
  }

  @Test
  void aRangeBelongsToOneTable() {
    topic("buyers", "anna={'city':'Oslo'}");
    topic("purchases", "anna={'n':1}", "anna={'n':2}");
    String query = "select p.json.n, b.json.city from purchases p left join buyers b using (key)";

    cli.run("sql", query, "--from=1").failedWith(ExitCode.USAGE, "--table");
    cli.run("sql", query, "--filter=json.n == 2").failedWith(ExitCode.USAGE, "--table");
    assertThat(rows(query, "--from=1", "--table=purchases")).containsExactly("2,Oslo");
    assertThat(cli.run("sql", "from purchases", "--filter=json.m == 2").succeeded().err())
        .contains("read 2 records: 2 lacked a field");
  }

  @Test
  void theNameOfTheOutputChoosesItsFormat() throws IOException {
    for (var file : Map.of("r.csv", "n\n1\n", "r.json", "{\"n\":1}\n").entrySet()) {
      cli.run("sql", "select 1 n", "--output=" + directory.resolve(file.getKey())).succeeded();
      assertThat(Files.readString(directory.resolve(file.getKey()))).isEqualTo(file.getValue());
    }
  }

  @Test
  void whatIsPrintedAsJsonCanBeProducedAgain() {
    run(
        "schema register visits-value - --type avro",
        """
        {'type':'record','name':'V','fields':[
          {'name':'at','type':{'type':'long','logicalType':'timestamp-millis'}},
          {'name':'day','type':{'type':'int','logicalType':'date'}},
          {'name':'time','type':{'type':'long','logicalType':'time-micros'}},
          {'name':'parts','type':{'type':'map','values':{'type':'array','items':'bytes'}}}]}
        """);
    topic(
        "visits",
        "k={'at':'2026-01-01T02:00:00.25+02:00','day':'2026-01-02','time':'12:30:00.5','parts':{'a':['YWJjZA==','/w==']}}");
    String value =
        "{\"at\":1767225600250,\"day\":20455,\"time\":45000500000,\"parts\":{\"a\":[\"YWJjZA==\",\"/w==\"]}}";
    run("produce visits -H h=v -k k", value);

    run(
        "produce visits -k k",
        cli.run("sql", "select json.* from visits", "--to=1", "-f=json").succeeded().text());
    run(
        "produce visits -f json",
        cli.run("sql", "from visits", "--from=1", "--to=2", "-f=json").succeeded().text());
    run(
        "produce visits -f csv -k k",
        cli.run("sql", "select json.* from visits", "--to=1", "-f=csv").succeeded().text());

    assertThat(run("replay visits --decode -f %k=%v\\n", "").lines())
        .hasSize(5)
        .containsOnly("k=" + value);
    assertThat(run("replay visits --from 3 --to 4 -f %T%h", ""))
        .isEqualTo(run("replay visits --from 1 --to 2 -f %T%h", ""));
    cli.run("produce", "visits", value.replace("1767225600250", "\"2026-01-01T00:00:00.0001Z\""))
        .failedWith(ExitCode.USAGE, "timestamp-millis");
  }

  @Test
  void textStaysText() {
    String query = "select '=1+1' as \"@a\", -1 b, 'x,\"y' c, '' d, null e";
    assertThat(cli.run("sql", query, "-f=csv").succeeded().lines())
        .containsExactly("'@a,b,c,d,e", "'=1+1,-1,\"x,\"\"y\",\"\",");
    assertThat(cli.run("sql", "select chr(27) || '[2J' a").succeeded().lines())
        .endsWith("\\u001B[2J");
    assertThat(json("select chr(155) || ' NaN' a, 'nan'::double b, [0.1::float] c"))
        .containsExactly("{'a':'\\u009B NaN','b':'NaN','c':[0.1]}");
  }

  @Test
  void avroKeepsItsTypesAcrossVersions() throws SQLException {
    String schema =
        """
        {'type':'record','name':'Sale','fields':[{'name':'n','type':'int'},
         {'name':'price','type':{'type':'bytes','logicalType':'decimal','precision':24,'scale':2}},
         {'name':'day','type':{'type':'int','logicalType':'date'}},
         {'name':'at','type':{'type':'long','logicalType':'timestamp-millis'}},
         {'name':'raw','type':['null','bytes']}%s]}
        """;
    run("schema register sales-key - --type avro", "'long'");
    run("schema register sales-value - --type avro", schema.formatted(""));
    topic("sales", "42={'n':1,'price':1234567890123456789012.34,'day':1,'at':1500,'raw':'/wA='}");
    run(
        "schema register sales-value - --type avro",
        schema.formatted(",{'name':'added','type':'float','default':0}"));

    assertThat(parquet("select key, json.* from sales"))
        .containsExactly(
            "VARCHAR 42",
            "INTEGER 1",
            "DECIMAL(24,2) 1234567890123456789012.34",
            "DATE 1970-01-02",
            "TIMESTAMP WITH TIME ZONE 1970-01-01 00:00:01.5+00",
            "BLOB \\xFF\\x00",
            "FLOAT 0.0");
  }

  @Test
  void protobufAndJsonSchemasGiveTheirTypes() throws SQLException {
    run(
        "schema register node - --type protobuf",
        """
        syntax = 'proto3'; import 'google/protobuf/timestamp.proto';
        message Node { uint64 id = 1; map<string, int32> m = 2; google.protobuf.Timestamp at = 3; Node next = 4; }
        """);
    topic(
        "nodes --schema node --schema-mode plain",
        "k={'id':18446744073709551615,'m':{'a':1},'at':'2020-01-01T00:00:00.123456789Z','next':{'id':2}}");
    assertThat(parquet("select json.* exclude next, json.next.id from nodes"))
        .containsExactly(
            "UBIGINT 18446744073709551615",
            "MAP(VARCHAR, INTEGER) {a=1}",
            "TIMESTAMP_NS 2020-01-01 00:00:00.123456789",
            "UBIGINT 2");
    assertThat(parquet("select json.at from nodes", "--exact"))
        .containsExactly("TIMESTAMP_NS 2020-01-01 00:00:00.123456789");
    assertThat(parquet("select json.at from nodes", "--spark"))
        .containsExactly("TIMESTAMP WITH TIME ZONE 2020-01-01 00:00:00.123457+00");
    String output = "--output=" + directory.resolve("n.parquet");
    assertThat(cli.run("sql", "from nodes", output).succeeded().err())
        .contains("--spark converts them");
    assertThat(cli.run("sql", "from nodes", output, "--spark").succeeded().err())
        .contains("not nanoseconds");
    assertThat(cli.run("sql", "select key from nodes", output).succeeded().err()).isEmpty();

    run(
        "schema register note - --type json",
        "{'type':'object','properties':{'n':{'type':'integer'},'s':{'type':['string','null']}}}");
    topic("notes --schema note", "k={'n':99999999999999999999,'more':true}");
    assertThat(parquet("select json.* from notes"))
        .containsExactly("DECIMAL(38,0) 99999999999999999999", "VARCHAR null", "BOOLEAN true");
  }

  @Test
  void parquetKeepsItsTypesUnlessItIsForSpark() throws SQLException {
    String id = "123e4567-e89b-12d3-a456-426614174000";
    String query = "select time '12:30:00' a, interval 2 days b, uuid '" + id + "' c";

    assertThat(parquet(query)).containsExactly("TIME 12:30:00", "INTERVAL 2 days", "UUID " + id);
    assertThat(parquet(query, "--spark"))
        .containsExactly("VARCHAR 12:30:00", "VARCHAR 2 days", "VARCHAR " + id);
    assertThat(cli.run("sql", query, "--spark").err()).contains("--spark needs a .parquet file");
  }

  @Test
  void onlyCommittedRecordsAreRows() {
    run("topic create ledger", "");
    var tombstone =
        new ProducerRecord(
            "ledger", 0, new byte[] {-1}, null, List.of(new Header("h", new byte[] {'v'})), 1_000L);
    try (var producer = TransactionalProducer.open(config, "writer")) {
      var aborted = producer.begin();
      aborted.send(tombstone).join();
      aborted.abort();
      var open = producer.begin();
      open.send(tombstone).join();
      cli.run("sql", "select key from ledger", "--timeout=2s")
          .failedWith(ExitCode.UNREACHABLE, "the open transaction of 'writer'");
      open.commit();
    }
    Awaitility.await()
        .atMost(TieredTopic.PATIENCE)
        .until(() -> !run("replay ledger", "").isEmpty());
    assertThat(json("from ledger"))
        .containsExactly(
            "{'partition':0,'offset':2,'timestamp':'1970-01-01 00:00:01+00','key':'\\\\xFF','value':null,'headers':{'h':'v'},'json':null}");
  }

  @Test
  void compactionLeavesGaps() {
    topic("state --segment-age 1s", "a=1", "b=2", "a=3");
    try (Admin admin = Admin.open(config)) {
      admin.alterTopic(
          "state",
          TopicSettings.DEFAULTS,
          CleanupSettings.of(CleanupPolicy.COMPACT).withMinDirtyRatio(0),
          TopicSchema.UNCHANGED,
          LocalRetention.DEFAULTS,
          Deduplication.DEFAULTS,
          /* allowDataLoss= */ true);
    }
    Awaitility.await()
        .atMost(TieredTopic.PATIENCE)
        .until(() -> !run("replay state", "").contains("1"));
    assertThat(rows("select \"offset\", json from state")).containsExactly("1,2", "2,3");
  }

  @Test
  void aQueryOpensNoFileAndNoUrl() throws IOException {
    Path file = Files.writeString(directory.resolve("own.csv"), "a\n1\n");
    cli.run("sql", "from read_csv('" + file + "')", "--output=" + directory.resolve("a.parquet"))
        .failedWith(ExitCode.USAGE, "Permission Error");
    cli.run("sql", "copy (select 2) to '" + file + "'").failedWith(ExitCode.USAGE, "one SELECT");
    // Checked first, so that the URL cannot make DuckDB fetch an extension.
    assertThat(
            rows(
                "select current_setting('autoinstall_known_extensions'), current_setting('autoload_known_extensions'), current_setting('lock_configuration')"))
        .containsExactly("false,false,true");
    cli.run("sql", "from read_csv('http://" + CLUSTER.address(1) + "/a.csv')")
        .failedWith(ExitCode.USAGE, "Permission Error");
  }

  @Test
  void aFailureOrAnInterruptionLeavesTheOutputAsItWas() throws Exception {
    Path file = Files.writeString(directory.resolve("a.parquet"), "old");
    cli.run(
            "sql",
            "select if(range < 200000, 1, error('late')) from range(200001)",
            "--output=" + file)
        .failedWith(ExitCode.FAILED, "late");

    Process process =
        new ProcessBuilder(
                Cli.commandLine(
                    "sql",
                    "select 1 from range(1000000000000)",
                    "--output=" + file,
                    "--server=" + CLUSTER.addresses()))
            .start();
    try {
      Awaitility.await()
          .atMost(TieredTopic.PATIENCE)
          .until(() -> {
            try (Stream<Path> files = LiveDirectory.walk(directory)) {
              return files.filter(Files::isRegularFile).count() > 1;
            }
          });
      process.toHandle().destroy();
      assertThat(process.waitFor()).isNotZero();
    } finally {
      process.destroyForcibly();
    }
    assertThat(directory.toFile().list()).containsExactly("a.parquet");
    assertThat(file).hasContent("old");
  }
}
