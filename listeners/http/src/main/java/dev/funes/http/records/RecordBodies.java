package dev.funes.http.records;

import dev.funes.http.web.WebRequest;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/** Turns the body of a request into records, according to its content type. */
final class RecordBodies {
  static final String BATCH = "application/vnd.funes.records+json";

  private static final String JSON = "application/json";
  private static final Set<String> JSON_LINES =
      Set.of("application/x-ndjson", "application/ndjson", "application/jsonl");

  /** What curl sends by default, whatever the data is. */
  private static final String FORM = "application/x-www-form-urlencoded";

  private RecordBodies() {}

  /**
   * Returns at least one record, or throws a {@link Problem}.
   *
   * @param defaults the record that the query describes
   */
  static List<NewRecord> records(WebRequest request, NewRecord defaults) {
    String type = request.mediaType();
    String contentType = request.header("Content-Type").orElse("").strip();
    byte[] body = request.body();
    if (type.equals(BATCH)) {
      return BatchBody.records(BodyText.decode(body, contentType), defaults);
    }
    if (JSON_LINES.contains(type)) {
      return lines(BodyText.decode(body, contentType), defaults.withContentType(JSON));
    }
    if (type.isEmpty() || type.equals(FORM)) {
      return List.of(defaults.withValue(body));
    }
    boolean json = type.equals(JSON) || type.endsWith("+json");
    if (type.endsWith("/xml") || type.endsWith("+xml")) {
      XmlSyntax.check(body, BodyText.charset(body, contentType));
    } else if (json || type.startsWith("text/")) {
      String text = BodyText.decode(body, contentType);
      if (json) {
        JsonSyntax.check(text, 1);
      }
      body = NewRecord.utf8(text);
      contentType = BodyText.asUtf8(contentType);
    }
    return List.of(defaults.withValue(body).withContentType(contentType));
  }

  /** Names the part of the body that became the record with this index. */
  static String place(WebRequest request, int index) {
    if (!JSON_LINES.contains(request.mediaType())) {
      return request.mediaType().equals(BATCH) ? "records[" + index + "]" : "the value";
    }
    String contentType = request.header("Content-Type").orElse("").strip();
    Iterator<String> lines = BodyText.decode(request.body(), contentType).lines().iterator();
    int number = 0;
    for (int records = 0; records <= index; number++) {
      records += lines.next().isBlank() ? 0 : 1;
    }
    return "line " + number;
  }

  private static List<NewRecord> lines(String text, NewRecord defaults) {
    List<NewRecord> records = new ArrayList<>();
    Iterator<String> lines = text.lines().iterator();
    for (int number = 1; lines.hasNext() && records.size() <= NewRecord.COUNT_MAX; number++) {
      String line = lines.next();
      if (!line.isBlank()) {
        JsonSyntax.check(line, number);
        records.add(defaults.withValue(NewRecord.utf8(line)));
      }
    }
    NewRecord.requireCount(records.size());
    return records;
  }
}
