package dev.funes.cli.queue;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.ArgumentRules;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.format.JsonRecordFormat;
import dev.funes.cli.format.SizeFormat;
import dev.funes.cli.format.TypedBytes;
import dev.funes.client.MatchedMessage;
import dev.funes.client.MatchedMessage.Outcome;
import dev.funes.client.Removal;
import dev.funes.client.RemovalResult;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** What the commands that remove single messages share. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
abstract class RemovalCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "PARTITION:OFFSET",
      description = "Remove the messages at these positions, at most 1,000.")
  private List<String> positions = new ArrayList<>();

  @Option(
      names = {"-k", "--key"},
      paramLabel = "KEY",
      converter = ArgumentRules.AnyBytes.class,
      description = "Remove the messages with this key.")
  private @Nullable String key;

  @Option(
      names = {"--id", "--message-id"},
      paramLabel = "ID",
      description = "Remove the messages with this message id or deduplication id.")
  private @Nullable String id;

  @Option(
      names = "--filter",
      paramLabel = "EXPR",
      description = "Remove the messages that match this expression. See docs/guide/filters.md.")
  private @Nullable String filter;

  @Option(names = "--dry-run", description = "Show what would be removed, and change nothing.")
  private boolean dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation. Required in scripts.")
  private boolean yes;

  /** Either "queue" or "exchange". */
  abstract String kind();

  abstract String name();

  abstract RemovalResult remove(Removal removal);

  @Override
  public final Integer call() throws IOException {
    Removal removal = selection();
    if (!dryRun && !yes) {
      if (Terminal.onStandardInput()) {
        printTable(remove(removal.withDryRun(true)), true, spec.commandLine().getErr());
      }
      QueueActions.confirm(
          spec,
          "removing messages",
          name(),
          "This removes the selected messages from %s '%s'."
              .formatted(kind(), Terminal.printable(name())));
    }
    RemovalResult result = remove(removal.withDryRun(dryRun));
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON -> JsonOut.print(out, json -> write(result, json));
      case TABLE -> printTable(result, dryRun, out);
    }
    out.flush();
    if (!dryRun && result.removed() == 0) {
      requireRemovedEarlier(result);
    }
    return ExitCode.OK;
  }

  private Removal selection() {
    List<Removal> given = new ArrayList<>();
    if (!positions.isEmpty()) {
      given.add(Removal.at(positions.stream().map(RedriveCommand::position).toList()));
    }
    if (key != null) {
      given.add(Removal.byKey(TypedBytes.encode(key)));
    }
    if (id != null) {
      given.add(Removal.byMessageId(id));
    }
    if (filter != null) {
      given.add(Removal.byFilter(filter));
    }
    if (given.size() != 1) {
      throw new ParameterException(
          spec.commandLine(), "give positions, or exactly one of --key, --id and --filter");
    }
    return given.getFirst();
  }

  private static void requireRemovedEarlier(RemovalResult result) {
    if (result.count(Outcome.DELIVERED) > 0) {
      throw new CommandFailure(
          ExitCode.CONFLICT, "nothing was removed: a message was already delivered");
    }
    if (result.count(Outcome.GONE) > 0) {
      throw new CommandFailure(
          ExitCode.CONFLICT, "nothing was removed: a message is gone, and may have been delivered");
    }
    if (result.count(Outcome.ALREADY_REMOVED) == 0) {
      throw new CommandFailure(ExitCode.NOT_FOUND, "no such message was found");
    }
  }

  private void printTable(RemovalResult result, boolean preview, PrintWriter out) {
    TextTable table =
        new TextTable("PARTITION", "OFFSET", "OUTCOME", "STATE", "DELIVERIES", "KEY", "VALUE");
    for (MatchedMessage each : result.matches()) {
      table.row(
          each.position().partition(),
          each.position().offset(),
          preview && each.outcome() == Outcome.REMOVED
              ? "would-remove"
              : QueueJson.word(each.outcome()),
          Terminal.printable(TraceText.summary(each.state())),
          Objects.toString(each.state().deliveryCount(), "-"),
          QueueTables.excerpt(each.key()),
          QueueTables.excerpt(each.value()));
    }
    if (!result.matches().isEmpty()) {
      table.print(out);
    }
    StringJoiner summary = new StringJoiner("; ");
    summary.add(
        "%s %s from %s %s"
            .formatted(
                preview ? "would remove" : "removed",
                QueueActions.count(result.removed(), "message"),
                kind(),
                name()));
    for (Outcome outcome : Outcome.values()) {
      if (outcome != Outcome.REMOVED && result.count(outcome) > 0) {
        summary.add(
            SizeFormat.count(result.count(outcome))
                + " "
                + QueueJson.word(outcome).replace('-', ' '));
      }
    }
    out.println(Terminal.printable(summary.toString()));
  }

  private void write(RemovalResult result, JsonGenerator json) throws IOException {
    json.writeStringField("name", name());
    json.writeBooleanField("dryRun", dryRun);
    json.writeNumberField("removed", result.removed());
    json.writeNumberField("alreadyRemoved", result.count(Outcome.ALREADY_REMOVED));
    json.writeNumberField("delivered", result.count(Outcome.DELIVERED));
    json.writeNumberField("gone", result.count(Outcome.GONE));
    json.writeNumberField("notFound", result.count(Outcome.NOT_FOUND));
    json.writeArrayFieldStart("matches");
    for (MatchedMessage each : result.matches()) {
      json.writeStartObject();
      json.writeNumberField("partition", each.position().partition());
      json.writeNumberField("offset", each.position().offset());
      json.writeNumberField("timestamp", each.timestampMillis());
      JsonRecordFormat.writeBytes("key", each.key(), json);
      JsonRecordFormat.writeBytes("value", each.value(), json);
      json.writeStringField("messageId", each.messageId().isEmpty() ? null : each.messageId());
      json.writeStringField("outcome", QueueJson.word(each.outcome()));
      json.writeFieldName(JsonRecordFormat.QUEUE_FIELD);
      TraceJson.write(each.state(), json);
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
