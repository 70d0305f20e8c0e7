package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code funes sql} on JSON that has no schema, or no common form. */
@Tag("cluster")
class SqlIrregularDataTest extends SqlFixture {

  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  SqlIrregularDataTest() {
    super(CLUSTER);
  }

  @Test
  void keysThatDifferInCaseAffectNoOtherField() {
    topic("cases", "a={'userId':'a','city':'Oslo'}", "b={'userID':'b','city':'Oslo','':1}");
    assertThat(lenientRows("select * from cases where json.city like 'O%' and json.city = 'Oslo'"))
        .hasSize(2);
    assertThat(json("select json.* from cases"))
        .containsExactly(
            "{'userId':'a','city':'Oslo','userID_1':null,'#other':null}",
            "{'userId':null,'city':'Oslo','userID_1':'b','#other':{'':1}}");
    assertThat(lenientRows("select key, json.userID from cases")).containsExactly("a,", "b,b");
    assertThat(rows("select json.userID, json['userId'] from cases")).containsExactly(",a", "b,");
  }

  @Test
  void timesInTextCompareAsTimesAndKeepTheirForm() {
    topic(
        "times",
        "b={'at':'2026-05-01T08:00:00Z'}",
        "a={'at':'2026-05-01T09:00:00+02:00'}",
        "c={'at':'2026-05-01T08:00:00.5Z'}");
    Map.of(
            "json.at > '2026-05-01 12:00:00'",
            "",
            "json.at = '2026-05-01 07:00'",
            "a",
            "json.at like '%T08%'",
            "bc",
            "json.at >= '2026-05'",
            "abc",
            "json.at between timestamptz '2026-05-01 07:30:00Z' and timestamp",
            "bc",
            "json.at > (select min(json.at) from times)",
            "bc",
            "json.at >= all (select json.at from times)",
            "c",
            "json.at in (select '2026-05-01 07:00')",
            "a",
            "(json->>'at') < '2026-05-01 07:30'",
            "a",
            "json.at::date = '2026-05-01'",
            "abc")
        .forEach((condition, keys) ->
            assertThat(
                    String.join(
                        "", rows("select key from times where " + condition + " order by key")))
                .as(condition)
                .isEqualTo(keys));
    for (String query :
        List.of(
            "select key from times order by json.at",
            "select key, json.at t from times order by t",
            "select key, json.at, count(*) from times group by all order by 2",
            "with x as (select key, json.at t from times) from x order by t",
            "select key, max(json.at) from times group by 1 order by 2",
            "select key, json.* from times order by \"at\"",
            "select key, json.at from times union select key, json.at from times order by 2",
            "select key from times order by row_number() over (order by json.at)")) {
      assertThat(rows(query))
          .as(query)
          .map(row -> row.substring(0, 1))
          .containsExactly("a", "b", "c");
    }
    for (String query :
        List.of(
            "summarize select json.at from times",
            "with x as (select json.at t from times) from x join x y using (t)")) {
      cli.run("sql", query).failedWith(ExitCode.FAILED, "as text");
    }
    assertThat(rows("select distinct json.at from times order by all"))
        .startsWith("2026-05-01T09:00:00+02:00");
    assertThat(json("select max(json.at), arg_min(key, json.at) k from times"))
        .containsExactly("{'max(\\'json\\'.\\'at\\')':'2026-05-01T08:00:00.5Z','k':'a'}");
  }

  @Test
  void theSizeOfTheSampleChangesNoResult() {
    topic(
        "late",
        "k={'code':200,'n':1,'at':''}\n".repeat(12_000)
            + "k={'code':'timeout','n':1.5,'at':'2026-05-01T08:00:00Z'}");
    for (String condition :
        List.of(
            "json.code = 'timeout'",
            "json.code like 't%'",
            "json.n = 1.5",
            "json.at = '2026-05-01 08:00'")) {
      assertThat(lenientRows("select \"offset\" from late where " + condition + " limit 5"))
          .as(condition)
          .containsExactly("12000");
    }
  }

  @Test
  void aPredicateItsNegationAndItsNullCaseDivideTheRowsInAnyOrder() {
    List<String> fragments =
        List.of(
            "'s':'Oslo'",
            "'s':'Rome'",
            "'s':7",
            "'s':{'a':1}",
            "'s':['Oslo']",
            "'S':'Oslo'",
            "'n':12",
            "'n':2.5",
            "'n':NaN",
            "'n':null",
            "'N':'x'",
            "'o':{'x':11}",
            "'o':{'x':3,'X':'y'}",
            "'o':'none'",
            "'o':[]",
            "'l':['a','b']",
            "'l':['b','a']",
            "'l':'b'",
            "'':1",
            "'u':'\\ud800'",
            "'t':'2026-05-01T08:00:00Z'",
            "'t':'2026-05-01T08:00:00-06:00'",
            "'t':''");
    Map<String, String> matching =
        Map.of(
            "json.s like 'O%'",
            "'s':'Oslo'",
            "json.n > 9",
            "'n':12",
            "json.o.x > 9",
            "'o':{'x':11}",
            "json.l[1] = 'a'",
            "'l':['a','b']",
            "json.t > '2026-05-01 12:00'",
            "-06:00");
    for (long seed = 0; seed < Long.getLong("funes.seeds", 2); seed++) {
      Random random = new Random(seed);
      List<String> lines = new ArrayList<>();
      for (int key = 0; key < 100; key++) {
        Map<String, String> fields = new LinkedHashMap<>();
        random
            .ints(5, 0, fragments.size())
            .mapToObj(fragments::get)
            .forEach(each -> fields.put(each.split(":", 2)[0], each));
        lines.add(key + "={" + String.join(",", fields.values()) + "}");
      }
      for (String columns : List.of("key", "key, *")) {
        Collections.shuffle(lines, random);
        String name = "generated_" + seed + "_" + columns.length();
        topic(name, lines.toArray(String[]::new));
        matching.forEach((predicate, fragment) -> {
          List<String[]> found =
              lenientRows(
                      "select 1, %1$s from %2$s where %3$s union all select 0, %1$s from %2$s where not (%3$s) union all select 0, %1$s from %2$s where (%3$s) is null"
                          .formatted(columns, name, predicate))
                  .stream()
                  .map(row -> row.split(",", 3))
                  .toList();
          assertThat(found)
              .as(name + ": " + predicate)
              .map(row -> row[0] + " " + row[1])
              .containsExactlyInAnyOrderElementsOf(
                  lines.stream()
                      .map(line -> (line.contains(fragment) ? "1 " : "0 ") + line.split("=", 2)[0])
                      .toList());
        });
      }
    }
  }

  @Test
  void aListStaysAListBesideOtherValues() {
    topic("tagged", "a={'tags':['debug','x']}", "b={'tags':'x'}");
    assertThat(lenientRows("select len(json.tags), 'bug' in json.tags from tagged"))
        .containsExactly("2,false", ",");
  }

  @Test
  void floatsMultiply() {
    topic("floats", "a={'x':1234.5,'y':0.0003333333333333333}", "b={'x':0.30000000000000004}");
    assertThat(
            lenientRows(
                "select round(sum(json.x * json.x), 2), round(sum(json.x * json.x * json.x)) from floats"))
        .containsExactly("1523990.34,1881365964.0");
    assertThat(lenientRows("select round(sum(json.x * json.x), 2) from floats"))
        .containsExactly("1523990.34");
    assertThat(json("select json.y * json.y p from floats").getFirst())
        .startsWith("{'p':0.0000001111");
  }

  @Test
  void csvKeepsNumbersAndCanKeepAllText() {
    String query = "select '-12.50', '+1e3', '-1+2', '=a'";
    assertThat(rows(query)).containsExactly("-12.50,+1e3,'-1+2,'=a");
    assertThat(rows(query, "--exact")).containsExactly("-12.50,+1e3,-1+2,=a");
  }

  @Test
  void wideAndEmptyRangesAreExported() {
    String inner =
        IntStream.range(0, 100)
            .mapToObj("'s%d':'some longer text'"::formatted)
            .collect(Collectors.joining(",", "{", "}"));
    topic(
        "wide",
        IntStream.range(0, 30)
            .mapToObj(i -> "'o" + i + "':" + inner)
            .collect(Collectors.joining(",", "k={", "}")));
    topic("quiet", "k={'a':1,'b':'x'}");
    run("topic create unused", "");
    for (String name : List.of("wide", "unused")) {
      cli.run("sql", "select json.* from " + name, "--output=" + directory.resolve("a.parquet"))
          .succeeded();
    }
    assertThat(
            cli.run("sql", "select json.* from quiet", "--from=end", "-f=csv").succeeded().lines())
        .containsExactly("a,b");
  }

  @Test
  void queriesMayHaveCommentsComeFromFilesAndPivot() throws IOException {
    topic(
        "visits",
        "{'id':1}={'city':'Oslo'}",
        "{'id':1}={'city':'Rome'}",
        "{'id':2}={'city':'Oslo'}");
    assertThat(
            rows("-- by key\nselect key.id, count(*) from visits v where v.key.id < 2 group by 1"))
        .containsExactly("1,2");
    assertThat(rows("pivot visits on json.city using count(json.city) group by partition; -- all"))
        .containsExactly("0,2,1");
    String query = "\uFEFF-- a comment\r\nselect 'é';\r\n";
    Path file = Files.writeString(directory.resolve("q.sql"), query);
    assertThat(rows("--file=" + file)).containsExactly("é");
    Files.writeString(file, query, StandardCharsets.UTF_16LE);
    cli.run("sql", "--file=" + file).failedWith(ExitCode.USAGE, "--file is not UTF-8 text");
    cli.run("sql").failedWith(ExitCode.USAGE, "missing QUERY");
  }

  @Test
  void binaryKeysCanBeNamed() {
    run("topic create longs", "");
    run("produce longs -f json", "{'key_base64':'AAAAAAAAAFw=','value':'found'}");
    for (String key :
        List.of(
            "92 --key-format long",
            "000000000000005c --key-format hex",
            "\\x00".repeat(7) + "\\x5C --key-format escaped")) {
      assertThat(run("get longs " + key, "")).isEqualTo("found\n");
    }
    assertThat(run("replay longs --key 92 --key-format long", "")).isEqualTo("found\n");
    assertThat(rows("select hex(key::blob) from longs")).containsExactly("000000000000005C");
    cli.run("get", "longs", "x", "--key-format=long")
        .failedWith(ExitCode.USAGE, "--key-format long");
  }

  @Test
  void aFastClockDoesNotMisleadALookupByTime() {
    long now = System.currentTimeMillis();
    run("topic create clocks", "");
    run(
        "produce clocks -f json",
        "{'key':'a','value':'old','timestamp':%d} {'key':'b','value':'','timestamp':%d} {'key':'a','value':'new','timestamp':%d} {'key':'a','value':'later'}"
            .formatted(now - 7_200_000, now + 60_000, now - 3_600_000));
    assertThat(run("get clocks a --at @-10m", "")).isEqualTo("new\n");
    assertThat(run("get clocks a --at @-90m", "")).isEqualTo("old\n");
  }
}
