package dev.funes.http.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.WebRequest;
import dev.funes.record.Header;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RecordBodiesTest {
  private static final String JSON = "application/json";
  private static final String XML = "application/xml";
  private static final String LINES = "application/x-ndjson";

  @Test
  void jsonAndXmlAreStoredUnchangedWithTheirType() {
    String json = "{ \"a\": 1.50, \"a\": " + "9".repeat(2_000) + ", \"é\": [] }\r\n";
    String xml = "<?xml version='1.0'?>\r\n<a b='1'>" + "&amp;".repeat(150_000) + "</a>";

    assertThat(only(JSON, utf8(json)).value()).isEqualTo(utf8(json));
    assertThat(only("image/svg+xml", utf8(xml)).value()).isEqualTo(utf8(xml));
    assertThat(only(JSON, utf8("1")).headers()).containsExactly(contentType(JSON));
  }

  @Test
  void textIsConvertedToUtf8() {
    NewRecord latin = only("text/plain;charset=\"ISO-8859-1\"", new byte[] {'f', (byte) 0xfc});

    assertThat(latin.value()).isEqualTo(utf8("fü"));
    assertThat(latin.headers()).containsExactly(contentType("text/plain; charset=utf-8"));
    for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE")) {
      byte[] marked = "\uFEFF[\"ü\"]".getBytes(Charset.forName(charset));
      assertThat(only(JSON + "; charset=" + charset, marked).value())
          .as(charset)
          .isEqualTo(utf8("[\"ü\"]"));
    }
    assertThat(only("text/plain; charset=ISO-8859-1", utf8("\uFEFFü")).value())
        .isEqualTo(utf8("ü"));
    assertThatThrownBy(() -> only("text/plain", "ü".getBytes(StandardCharsets.UTF_16)))
        .hasMessageContaining("not valid UTF-8 at byte 1; name its charset");
  }

  @Test
  void xmlKeepsItsEncoding() {
    byte[] declared =
        "<?xml version='1.0' encoding='ISO-8859-1'?><a>ü</a>".getBytes(StandardCharsets.ISO_8859_1);
    byte[] marked = "<a>ü</a>".getBytes(StandardCharsets.UTF_16);

    assertThat(only(XML, declared).value()).isEqualTo(declared);
    assertThat(only(XML, marked).value()).isEqualTo(marked);
  }

  @Test
  void otherTypesAreBinaryAndTheDefaultOfCurlIsNotRecorded() {
    byte[] bytes = {(byte) 0xff, (byte) 0xfe, 0};

    assertThat(only("image/png", bytes).value()).isEqualTo(bytes);
    assertThat(only("application/x-www-form-urlencoded", utf8("a=%20+")).value())
        .isEqualTo(utf8("a=%20+"));
    assertThat(only("application/x-www-form-urlencoded", bytes).headers()).isEmpty();
  }

  @Test
  void eachLineOfNdjsonIsARecord() {
    assertThat(records(LINES, utf8("\uFEFF{\"a\":1}\r\n\r\n[2]\n")))
        .extracting(NewRecord::value)
        .containsExactly(utf8("{\"a\":1}"), utf8("[2]"));
  }

  @Test
  void anInvalidBodyIsRejectedWithItsCause() {
    rejects(JSON, "", "the body is empty");
    rejects(JSON, "{\"a\":\n tru}", "text without double quotes at line 2");
    rejects(JSON, "// note\n{}", "a comment at line 1");
    rejects(JSON, "[NaN]", "NaN or Infinity");
    rejects(JSON, "{\"a\":1,}", "expected a field name");
    rejects(JSON, "\"open", "unexpected end");
    rejects(JSON, "{} {}", "application/x-ndjson");
    rejects(JSON, "[".repeat(1_001) + "]".repeat(1_001), "more than 1000 levels");
    rejects(LINES, "1\n\n{", "line 3");
    rejects(LINES, "\n", "no records");
    rejects(LINES, "1\n".repeat(10_001), "at most 10000 records");
    rejects(XML, "<a>\n<b></a>", "line 2");
    rejects(XML, "<!DOCTYPE a [<!ENTITY e 'x'>]><a>&e;</a>", "a DTD (DOCTYPE) is not allowed");
    rejects(XML, "<a>".repeat(1_001) + "</a>".repeat(1_001), "more than 1000 levels");
    rejects(XML, "<?xml version='1.0' encoding='nothing'?><a/>", "encoding");
    rejects("text/plain; charset=nothing", "a", "the charset 'nothing' is not supported");
    assertThatThrownBy(() -> records("text/plain", new byte[] {'a', (byte) 0xfc}))
        .hasMessageContaining("not valid UTF-8 at byte 2");
  }

  @Test
  void anInvalidBatchIsRejectedWithItsField() {
    rejects(RecordBodies.BATCH, "{}", "records is required");
    rejects(RecordBodies.BATCH, "{\"records\":[]}", "no records");
    rejectsSecond("null", "records[1] is required");
    rejectsSecond("{\"value\":{}}", "records[1].value must be a string");
    rejectsSecond("{\"value\":\"a\",\"truncated\":true}", "unknown field 'records[1].truncated'");
    rejectsSecond("{\"key\":\"a\",\"key_base64\":\"YQ==\"}", "must not both be given");
    rejectsSecond("{\"value_base64\":\"a!\"}", "records[1].value_base64 is not valid base64");
    rejectsSecond("{\"value\":\"\\ud800\"}", "records[1].value ");
    rejectsSecond("{\"headers\":[{}]}", "records[1].headers[0].name is required");
    rejectsSecond("{\"timestamp\":-2}", "records[1].timestamp");
    rejectsSecond("{\"partition\":-1}", "records[1].partition");
  }

  @Test
  void theHeadersThatAQueryAddsToEveryRecordAreLimited() {
    assertThat(withQueryHeaders(100).headers()).hasSize(100);
    assertThatThrownBy(() -> withQueryHeaders(101))
        .isInstanceOf(HttpProblem.class)
        .hasMessage("header may be given at most 100 times");
  }

  private static NewRecord withQueryHeaders(int count) {
    Map<String, List<String>> query = Map.of("header", Collections.nCopies(count, "a="));
    return NewRecord.ofQuery(
        new WebRequest(null, Map.of(), query, List.of(), new byte[0], _ -> {}, null, List.of()), 0);
  }

  private static void rejectsSecond(String record, String message) {
    rejects(RecordBodies.BATCH, "{\"records\":[{}," + record + "]}", message);
  }

  private static void rejects(String type, String body, String message) {
    assertThatThrownBy(() -> records(type, utf8(body)))
        .isInstanceOf(HttpProblem.class)
        .hasMessageContaining(message);
  }

  private static NewRecord only(String type, byte[] body) {
    List<NewRecord> records = records(type, body);
    assertThat(records).hasSize(1);
    return records.getFirst();
  }

  private static List<NewRecord> records(String type, byte[] body) {
    WebRequest request =
        new WebRequest(
            null,
            Map.of(),
            Map.of(),
            List.of(Map.entry("Content-Type", type)),
            body,
            _ -> {},
            null,
            List.of());
    return RecordBodies.records(request, NewRecord.ofQuery(request, 0));
  }

  private static Header contentType(String type) {
    return new Header("content-type", utf8(type));
  }

  private static byte[] utf8(String text) {
    return NewRecord.utf8(text);
  }

  @Test
  void aLongMalformedTimeIsRejectedWithoutBacktracking() {
    assertThat(QueryTimes.parse("TZ".repeat(16_000) + "\n", 0)).isEmpty();
  }
}
