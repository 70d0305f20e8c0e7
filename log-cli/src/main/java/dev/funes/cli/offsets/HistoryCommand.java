package dev.funes.cli.offsets;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.Hints;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.OutputFormat;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.format.TimeFormat;
import dev.funes.client.Admin;
import dev.funes.client.OffsetChange;
import dev.funes.client.OffsetHistoryEntry;
import dev.funes.client.OffsetHistoryPage;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "history",
    description = {
      "Show a consumer group's commits and resets, newest first.",
      "In 'funes offsets diff' and 'funes offsets export --at', an entry ID refers to"
          + " the offsets just after that entry."
    },
    footer = {
      "%nExamples:",
      "  funes offsets history shipping",
      "  funes offsets history shipping --resets",
      "  funes offsets history shipping -n 1000 -f json | jq -c .changes"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class HistoryCommand implements Callable<Integer> {
  private static final int PAGE_ENTRIES_MAX = 1_000;
  private static final int CHANGES_SHOWN_MAX = 3;

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Parameters(paramLabel = "GROUP", description = "The consumer group.")
  private String group;

  @Option(
      names = {"-n", "--count"},
      paramLabel = "N",
      defaultValue = "20",
      description = "Maximum number of entries. Default: ${DEFAULT-VALUE}.")
  private int count;

  @Option(names = "--resets", description = "Omit commits; show only resets and other changes.")
  private boolean resets;

  @Option(
      names = "--before",
      paramLabel = "ID",
      description = "Show only entries older than this ID. Default: start at the newest entry.")
  private long before;

  @Mixin private FormatOption format;

  @Override
  public Integer call() {
    if (count < 1) {
      throw new CommandFailure(ExitCode.USAGE, "--count must be at least 1, was " + count);
    }
    if (before < 0) {
      throw new CommandFailure(ExitCode.USAGE, "--before must be at least 0, was " + before);
    }
    boolean more;
    try (Admin admin = connection.admin()) {
      more = print(admin);
    }
    if (more) {
      Hints.say(spec, "increase -n to see older entries");
    }
    return ExitCode.OK;
  }

  private boolean print(Admin admin) {
    PrintWriter out = spec.commandLine().getOut();
    List<OffsetHistoryEntry> found = new ArrayList<>();
    GroupQueries calls = new GroupQueries(admin, group);
    long from = before;
    boolean more = true;
    int left = count;
    while (more && left > 0) {
      long pageBefore = from;
      int pageMax = Math.min(left, PAGE_ENTRIES_MAX);
      OffsetHistoryPage page =
          calls.execute(() -> admin.offsetHistory(group, pageBefore, pageMax, resets));
      for (OffsetHistoryEntry entry : page.entries()) {
        from = entry.id();
        if (format.value() == OutputFormat.JSON) {
          printJson(entry, out);
        } else {
          found.add(entry);
        }
      }
      left -= page.entries().size();
      more = page.more() && !page.entries().isEmpty();
    }
    if (format.value() == OutputFormat.TABLE) {
      printTable(found, out);
    }
    return more;
  }

  private static void printTable(List<OffsetHistoryEntry> entries, PrintWriter out) {
    TextTable table = new TextTable("ID", "TIME", "CAUSE", "MEMBER", "PARTITIONS", "CHANGES");
    for (OffsetHistoryEntry entry : entries) {
      table.row(
          entry.id(),
          TimeFormat.printTimestamp(entry.timeMillis()),
          cause(entry) + (entry.undoneId() == 0 ? "" : " of " + entry.undoneId()),
          entry.memberId().isEmpty() ? "-" : entry.memberId(),
          entry.changes().size(),
          changes(entry.changes()));
    }
    table.print(out);
  }

  private static String changes(List<OffsetChange> changes) {
    String shown =
        changes.stream()
            .limit(CHANGES_SHOWN_MAX)
            .map(change ->
                "%s/%d %s -> %s"
                    .formatted(
                        change.topic(),
                        change.partition(),
                        OffsetChangePrinter.orDash(change.from()),
                        OffsetChangePrinter.orDash(change.to())))
            .collect(Collectors.joining(", "));
    return changes.size() > CHANGES_SHOWN_MAX ? shown + ", ..." : shown;
  }

  private static String cause(OffsetHistoryEntry entry) {
    return entry.cause().name().toLowerCase(Locale.ROOT);
  }

  private void printJson(OffsetHistoryEntry entry, PrintWriter out) {
    JsonOut.print(
        out,
        json -> {
          json.writeStringField("group", group);
          json.writeNumberField("id", entry.id());
          json.writeNumberField("timeMillis", entry.timeMillis());
          json.writeStringField("cause", cause(entry));
          json.writeStringField("member", entry.memberId());
          JsonOut.number("undoneId", entry.undoneId() == 0 ? null : entry.undoneId(), json);
          json.writeArrayFieldStart("changes");
          for (OffsetChange change : entry.changes()) {
            json.writeStartObject();
            json.writeStringField("topic", change.topic());
            json.writeNumberField("partition", change.partition());
            JsonOut.number("from", change.from(), json);
            JsonOut.number("to", change.to(), json);
            json.writeEndObject();
          }
          json.writeEndArray();
        });
  }
}
