package dev.funes.cli.common;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.Impact;
import dev.funes.client.ProposedChange;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.Function;

/** Prints what a change would delete, alike for all commands. */
public final class ImpactPrinter {
  private ImpactPrinter() {}

  /** Prints nothing if the change affects nothing. */
  public static void print(Impact impact, PrintWriter out) {
    for (Impact.Loss loss : impact.losses()) {
      out.println("! " + Terminal.printable(loss.description()));
      loss.unread().forEach(each -> out.println("    " + Terminal.printable(each.description())));
    }
    impact.consumers().forEach(each -> out.println("! " + Terminal.printable(each.description())));
    impact.references().forEach(each -> out.println("! " + Terminal.printable(each.description())));
    impact.notes().forEach(note -> out.println("note: " + Terminal.printable(note)));
    out.flush();
  }

  /** For a change that is made whether or not it can be assessed. */
  public static void printIfAvailable(Admin admin, ProposedChange change, PrintWriter out) {
    try {
      print(admin.assess(List.of(change)), out);
    } catch (FunesException e) {
      if (e.field().equals("protect")) { // The change itself would be rejected.
        throw e;
      }
      out.println(
          "note: cannot tell what this deletes: "
              + Terminal.printable(String.valueOf(e.getMessage())));
      out.flush();
    }
  }

  /** Prints the whole output of a dry run. */
  public static void printDryRun(Impact impact, OutputFormat format, PrintWriter out) {
    if (format == OutputFormat.JSON) {
      JsonOut.print(
          out,
          json -> {
            json.writeBooleanField("dryRun", true);
            write(impact, json);
          });
      return;
    }
    print(impact, out);
    out.println(
        impact.risksDataLoss()
            ? "dry run: nothing was changed"
            : "dry run: no records would be deleted");
    out.flush();
  }

  /** Writes the field {@code impact}. */
  public static void write(Impact impact, JsonGenerator json) throws IOException {
    json.writeObjectFieldStart("impact");
    json.writeBooleanField("incomplete", impact.isIncomplete());
    array("losses", impact.losses(), json, each -> _ -> writeLoss(each, json));
    array(
        "consumers",
        impact.consumers(),
        json,
        each ->
            _ -> {
              resource("resource", each.resource(), json);
              json.writeNumberField("count", each.count());
              json.writeStringField("description", each.description());
            });
    array(
        "references",
        impact.references(),
        json,
        each ->
            _ -> {
              resource("source", each.source(), json);
              json.writeStringField("relation", each.relation());
              resource("target", each.target(), json);
              json.writeStringField("description", each.description());
            });
    json.writeFieldName("notes");
    json.writeArray(impact.notes().toArray(String[]::new), 0, impact.notes().size());
    json.writeEndObject();
  }

  private static void writeLoss(Impact.Loss loss, JsonGenerator json) throws IOException {
    resource("resource", loss.resource(), json);
    json.writeStringField("cause", loss.cause());
    json.writeNumberField("records", loss.records());
    json.writeBooleanField("upperBound", loss.upperBound());
    json.writeBooleanField("sideEffect", loss.sideEffect());
    array(
        "unread",
        loss.unread(),
        json,
        each ->
            _ -> {
              resource("reader", each.reader(), json);
              json.writeNumberField("records", each.records());
              json.writeStringField("description", each.description());
            });
    json.writeStringField("description", loss.description());
  }

  private static void resource(String field, Impact.Resource resource, JsonGenerator json)
      throws IOException {
    json.writeObjectFieldStart(field);
    json.writeStringField("kind", resource.kind());
    json.writeStringField("name", resource.name());
    json.writeStringField("virtualHost", resource.virtualHost());
    json.writeEndObject();
  }

  private static <T> void array(
      String field, List<T> items, JsonGenerator json, Function<T, JsonOut.Fields> fields)
      throws IOException {
    json.writeArrayFieldStart(field);
    for (T item : items) {
      json.writeStartObject();
      fields.apply(item).write(json);
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
