package dev.funes.cli.definitions;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConfirmationPrompt;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DataLossOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.ImpactPrinter;
import dev.funes.cli.common.InputFiles;
import dev.funes.cli.common.Invocation;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.OutputFormat;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import dev.funes.client.DefinitionsPlan;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code funes apply}. */
@Command(
    name = "apply",
    description = {
      "Make the cluster match a definitions file.",
      "The file is YAML, as 'funes export' prints it, or RabbitMQ's exported definitions. The command validates all of it, shows the changes and asks before making them. The default of --timeout is 10m for the comparison, and 10m plus 1s per change for the changes. See docs/guide/definitions.md."
    },
    footer = {
      "%nExamples:",
      "  funes apply funes.yaml --dry-run",
      "  funes apply funes.yaml --prune --yes",
      "  funes apply rabbitmq-definitions.json"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class ApplyDefinitionsCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private DataLossOption dataLoss;
  @Mixin private FormatOption format;

  @Parameters(paramLabel = "FILE", description = "The file, or - for standard input.")
  private Path file;

  @Option(names = "--dry-run", description = "Show the changes, but do not make them.")
  private boolean dryRun;

  @Option(
      names = "--prune",
      description =
          "Also delete what the file does not list, in the sections that it has. Deleting records needs --allow-data-loss.")
  private boolean prune;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation. Required in scripts.")
  private boolean yes;

  @Override
  public Integer call() throws IOException {
    DefinitionsPlan plan = plan();
    PrintWriter out = spec.commandLine().getOut();
    boolean isJson = format.value() == OutputFormat.JSON;
    boolean applies = !dryRun && !plan.changes().isEmpty();
    if (!isJson || (applies && (!yes || plan.impact().risksDataLoss()))) {
      print(plan, isJson ? spec.commandLine().getErr() : out);
    }
    if (applies) {
      dataLoss.require(plan.impact());
      if (!yes) {
        confirm();
      }
      try (Admin admin =
          DefinitionsCalls.admin(
              connection, DefinitionsCalls.applyTimeout(plan.changes().size()))) {
        if (dataLoss.isAllowed()) {
          admin.definitions().apply(plan);
        } else {
          admin.definitions().applyWithoutDataLoss(plan);
        }
      } catch (FunesException e) {
        throw e.code() == ErrorCode.UNKNOWN_OUTCOME
            ? new CommandFailure(
                ExitCode.UNREACHABLE,
                Terminal.printable(String.valueOf(e.getMessage())),
                "run the command again for the remaining changes",
                e)
            : e;
      }
    }
    if (isJson) {
      JsonOut.print(out, json -> write(plan, json));
    } else {
      out.println(summary(plan));
    }
    out.flush();
    return ExitCode.OK;
  }

  private DefinitionsPlan plan() throws IOException {
    boolean isPiped = file.toString().equals("-");
    try (InputStream in = isPiped ? Invocation.of(spec).standardInput() : InputFiles.open(file);
        Admin admin = DefinitionsCalls.admin(connection, DefinitionsCalls.READ_TIMEOUT)) {
      return admin.definitions().planFrom(isPiped ? "standard input" : file.toString(), in, prune);
    }
  }

  private void confirm() throws IOException {
    if (!"yes"
        .equalsIgnoreCase(
            ConfirmationPrompt.read(
                spec, "applying a file", "Type 'yes' to make these changes: "))) {
      throw new CommandFailure(ExitCode.FAILED, "nothing was changed");
    }
  }

  private void print(DefinitionsPlan plan, PrintWriter out) {
    for (DefinitionsPlan.Change change : plan.changes()) {
      String sign =
          switch (change.action()) {
            case "create" -> "+";
            case "delete" -> "-";
            default -> "~";
          };
      out.println(Terminal.printable(sign + " " + change.kind() + " " + change.name()));
      change.details().forEach(detail -> out.println("    " + Terminal.printable(detail)));
    }
    // A new policy alters the queues that it matches.
    if (plan.changes().stream()
        .anyMatch(change -> !change.action().equals("create") || change.kind().equals("policy"))) {
      ImpactPrinter.print(plan.impact(), out);
    }
    out.flush();
    DefinitionsCalls.printNotes(spec, plan.notes());
  }

  private String summary(DefinitionsPlan plan) {
    Object[] counts =
        Stream.of("create", "alter", "delete")
            .map(action ->
                plan.changes().stream().filter(each -> each.action().equals(action)).count())
            .toArray();
    return plan.changes().isEmpty()
        ? "no changes"
        : (dryRun
                ? "dry run: %d to create, %d to alter, %d to delete"
                : "created %d, altered %d, deleted %d")
            .formatted(counts);
  }

  private void write(DefinitionsPlan plan, JsonGenerator json) throws IOException {
    json.writeBooleanField("dryRun", dryRun);
    json.writeArrayFieldStart("changes");
    for (DefinitionsPlan.Change change : plan.changes()) {
      json.writeStartObject();
      json.writeStringField("action", change.action());
      json.writeStringField("kind", change.kind());
      json.writeStringField("name", change.name());
      writeTexts("details", change.details(), json);
      json.writeEndObject();
    }
    json.writeEndArray();
    writeTexts("notes", plan.notes(), json);
    ImpactPrinter.write(plan.impact(), json);
  }

  private static void writeTexts(String name, List<String> texts, JsonGenerator json)
      throws IOException {
    json.writeFieldName(name);
    json.writeArray(texts.toArray(String[]::new), 0, texts.size());
  }
}
