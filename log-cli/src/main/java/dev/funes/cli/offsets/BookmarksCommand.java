package dev.funes.cli.offsets;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DeletionPrompt;
import dev.funes.cli.common.DryRunOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.Hints;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.OutputFormat;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.format.TimeFormat;
import dev.funes.client.Admin;
import dev.funes.client.CommittedOffset;
import dev.funes.client.OffsetBookmark;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "bookmarks",
    description = "List the bookmarks of a consumer group, or delete one.",
    footer = {
      "%nExamples:",
      "  funes offsets bookmarks shipping",
      "  funes offsets bookmarks shipping --delete before-deploy --yes"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class BookmarksCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Parameters(paramLabel = "GROUP", description = "The consumer group.")
  private String group;

  @Option(names = "--delete", paramLabel = "NAME", description = "Delete this bookmark.")
  private @Nullable String delete;

  @Mixin private FormatOption format;
  @Mixin private DryRunOption dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation. Required in scripts.")
  private boolean yes;

  @Override
  public Integer call() throws IOException {
    try (Admin admin = connection.admin()) {
      GroupQueries calls = new GroupQueries(admin, group);
      String name = delete;
      if (name != null && dryRun.isSet()) {
        if (calls.execute(() -> admin.bookmarks(group)).stream()
            .noneMatch(each -> each.name().equals(name))) {
          throw new CommandFailure(
              ExitCode.NOT_FOUND,
              Terminal.printable("group %s has no bookmark '%s'".formatted(group, name)));
        }
        return dryRun.report(
            format.value(), "delete bookmark %s of group %s".formatted(name, group));
      } else if (name != null) {
        if (!yes) {
          DeletionPrompt.confirm(
              spec,
              "a bookmark",
              name,
              "This deletes bookmark '%s'.".formatted(Terminal.printable(name)));
        }
        calls.execute(
            null,
            name,
            () -> {
              admin.deleteBookmark(group, name);
              return name;
            });
      } else {
        List<OffsetBookmark> bookmarks = calls.execute(() -> admin.bookmarks(group));
        print(group, bookmarks, format.value(), spec.commandLine().getOut());
        if (bookmarks.isEmpty()) {
          Hints.say(
              spec,
              "create a bookmark with: funes offsets bookmark " + Hints.quoted(group) + " NAME");
        }
      }
    }
    return ExitCode.OK;
  }

  static void print(
      String group, List<OffsetBookmark> bookmarks, OutputFormat format, PrintWriter out) {
    TextTable table = new TextTable("NAME", "TIME", "PARTITIONS");
    for (OffsetBookmark bookmark : bookmarks) {
      switch (format) {
        case JSON -> printJson(group, bookmark, out);
        case TABLE ->
            table.row(
                bookmark.name(),
                TimeFormat.printTimestamp(bookmark.timeMillis()),
                bookmark.offsets().size());
      }
    }
    if (format == OutputFormat.TABLE) {
      table.print(out);
    }
  }

  private static void printJson(String group, OffsetBookmark bookmark, PrintWriter out) {
    JsonOut.print(
        out,
        json -> {
          json.writeStringField("group", group);
          json.writeStringField("name", bookmark.name());
          json.writeNumberField("timeMillis", bookmark.timeMillis());
          json.writeArrayFieldStart("offsets");
          for (CommittedOffset offset : bookmark.offsets()) {
            json.writeStartObject();
            json.writeStringField("topic", offset.partition().topic());
            json.writeNumberField("partition", offset.partition().partition());
            json.writeNumberField("offset", offset.offset());
            json.writeEndObject();
          }
          json.writeEndArray();
        });
  }
}
