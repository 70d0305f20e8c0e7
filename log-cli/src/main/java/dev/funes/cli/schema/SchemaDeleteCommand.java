package dev.funes.cli.schema;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DeletionPrompt;
import dev.funes.cli.common.DryRunOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import dev.funes.client.SchemaAdmin;
import dev.funes.client.SubjectVersion;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "delete",
    description = {
      "Delete a subject or one version.",
      "A soft delete hides versions, but their ids still decode framed records.",
      "Without --yes, the command asks you to type the subject."
    },
    footer = {
      "%nExamples:",
      "  funes schema delete order 1",
      "  funes schema delete order --yes",
      "  funes schema delete order --permanent --yes"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class SchemaDeleteCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;
  @Mixin private DryRunOption dryRun;

  @Parameters(index = "0", paramLabel = "SUBJECT", description = "The subject.")
  private String subject;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "VERSION",
      description = "A version number, or latest. Default: all versions.")
  private @Nullable String version;

  @Option(
      names = "--permanent",
      description =
          "Remove versions that are already soft-deleted. Their records can no longer be decoded.")
  private boolean permanent;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation. Required in scripts.")
  private boolean yes;

  @Override
  public Integer call() throws IOException {
    Integer number = version == null ? null : SchemaCommand.version("VERSION", version);
    String verb = permanent ? "permanently delete" : "soft-delete";
    if (dryRun.isSet()) {
      return dryRun.report(
          format.value(),
          "%s versions %s of subject %s".formatted(verb, selected(number), subject));
    }
    if (!yes) {
      DeletionPrompt.confirm(
          spec,
          "a schema",
          subject,
          "This %ss %s of subject '%s'."
              .formatted(
                  verb,
                  version == null ? "all versions" : "version " + version,
                  Terminal.printable(subject)));
    }
    List<Integer> deleted;
    try (Admin admin = connection.admin()) {
      deleted =
          number == null
              ? admin.schemas().delete(subject, permanent)
              : admin.schemas().delete(subject, number, permanent);
    }
    SchemaCommand.print(
        spec,
        format,
        "%sd version%s %s of subject %s"
            .formatted(
                verb,
                deleted.size() == 1 ? "" : "s",
                deleted.stream().map(String::valueOf).collect(Collectors.joining(", ")),
                subject),
        json -> {
          json.writeStringField("subject", subject);
          json.writeBooleanField("permanent", permanent);
          json.writeArrayFieldStart("versions");
          for (int each : deleted) {
            json.writeNumber(each);
          }
          json.writeEndArray();
        });
    return ExitCode.OK;
  }

  private List<Integer> selected(@Nullable Integer number) {
    try (Admin admin = connection.admin()) {
      List<Integer> all =
          admin.schemas().describe(subject, /* includeDeleted= */ true).versions().stream()
              .filter(each -> each.deleted() == permanent)
              .map(SubjectVersion::version)
              .toList();
      List<Integer> selected =
          all.stream()
              .filter(each ->
                  number == null
                      || each.equals(number == SchemaAdmin.LATEST ? all.getLast() : number))
              .toList();
      if (selected.isEmpty()) {
        throw new CommandFailure(
            ExitCode.NOT_FOUND,
            "subject '%s' has no such version that is %ssoft-deleted"
                .formatted(Terminal.printable(subject), permanent ? "" : "not "));
      }
      return selected;
    }
  }
}
