package dev.funes.cli.access;

import dev.funes.broker.PrintableText;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.OutputFormat;
import dev.funes.cli.common.TextTable;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.RouteChange;
import dev.funes.client.RouteInfo;
import dev.funes.client.RouteList;
import dev.funes.client.RouteSelection;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/** Prints routes. */
final class RouteOutput {
  private static final int NOTED_MAX = 10;
  private static final int NOTE_LENGTH_MAX = 1_000;

  private RouteOutput() {}

  static void print(CommandSpec spec, OutputFormat format, List<RouteInfo> routes) {
    PrintWriter out = spec.commandLine().getOut();
    switch (format) {
      case JSON -> {
        for (RouteInfo route : routes) {
          JsonOut.print(
              out,
              json -> {
                json.writeNumberField("id", route.id());
                json.writeStringField("kind", route.kind());
                json.writeStringField("source", route.source());
                json.writeStringField("target", route.target());
                json.writeStringField("routingKey", route.routingKey());
                json.writeStringField("author", route.author());
                json.writeStringField("problem", route.problem().orElse(null));
                json.writeStringField("caution", route.caution().orElse(null));
              });
        }
      }
      case TABLE -> {
        TextTable table =
            new TextTable("ID", "KIND", "SOURCE", "TARGET", "KEY", "AUTHOR", "STOPPED BECAUSE");
        for (RouteInfo route : routes) {
          table.row(
              Long.toString(route.id()),
              route.kind(),
              route.source(),
              route.target(),
              route.routingKey(),
              route.author(),
              route.problem().orElse(""));
        }
        table.print(out);
      }
    }
  }

  /** Prints a change, and returns the exit code. */
  static int report(CommandSpec spec, OutputFormat format, RouteChange change, String done) {
    if (change.changedCount() > 0) {
      print(spec, format, change.changed());
    }
    for (RouteChange.Skipped each : change.skipped()) {
      NotePrinter.print(spec, printable("skipped " + name(each.route()) + ": " + each.reason()));
    }
    int skipped = change.skippedCount();
    if (change.skipped().stream()
        .anyMatch(each -> each.route().caution().filter(each.reason()::equals).isPresent())) {
      NotePrinter.print(
          spec,
          "to take such a route over anyway, add --force; to remove it, run: funes route delete");
    }
    NotePrinter.print(
        spec,
        done + " " + count(change.changedCount()) + (skipped > 0 ? "; skipped " + skipped : ""));
    return skipped > 0 ? ExitCode.FAILED : ExitCode.OK;
  }

  /** Returns the lines that name the routes which are stopped after a change of permissions. */
  static List<String> stopped(Admin admin) {
    RouteList stopped;
    try {
      stopped = admin.security().listRoutes(RouteSelection.STOPPED);
    } catch (FunesException e) { // The change has succeeded, and may have locked the caller out.
      return List.of("cannot check for stopped routes; run: funes route list --stopped");
    }
    if (stopped.total() == 0) {
      return List.of();
    }
    List<String> lines = new ArrayList<>();
    lines.add(
        "warning: in the whole cluster, %s now stopped, so that publishes fail and stored messages wait:"
            .formatted(count(stopped.total()) + (stopped.total() == 1 ? " is" : " are")));
    stopped.routes().stream()
        .limit(NOTED_MAX)
        .forEach(
            route -> lines.add("  " + printable(name(route) + ": " + route.problem().orElse(""))));
    lines.add("to resume them, run: funes route take-over");
    return List.copyOf(lines);
  }

  static String count(int routes) {
    return routes + (routes == 1 ? " route" : " routes");
  }

  private static String name(RouteInfo route) {
    return "%s %d (%s)"
        .formatted(
            route.kind(),
            route.id(),
            route.source() + (route.target().isEmpty() ? "" : " to " + route.target()));
  }

  private static String printable(String text) {
    return PrintableText.of(text, NOTE_LENGTH_MAX);
  }
}
