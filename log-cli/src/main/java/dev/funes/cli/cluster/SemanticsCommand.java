package dev.funes.cli.cluster;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DataLossOption;
import dev.funes.cli.common.EnumChoices;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.format.SizeFormat;
import dev.funes.client.Admin;
import dev.funes.client.ProposedChange;
import dev.funes.client.QueueSettings;
import dev.funes.client.Semantics;
import dev.funes.client.SemanticsInfo;
import dev.funes.client.StoredObject;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
    name = "semantics",
    description = {
      "Show or choose the meaning of filters, subjects and schemas.",
      "Feature level 10 changed them, and older objects keep their legacy semantics. An undecided object has the current ones, but may be older. See docs/operations/semantics.md."
    },
    footer = {
      "%nExamples:",
      "  funes cluster semantics",
      "  funes cluster semantics --set legacy --queue eu --subject orders-key",
      "  funes cluster semantics --set current --undecided"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class SemanticsCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;
  @Mixin private DataLossOption dataLoss;

  @Option(names = "--set", paramLabel = "SEMANTICS", description = "legacy or current.")
  private @Nullable String choice;

  @Option(
      names = "--queue",
      paramLabel = "NAME",
      description = "Set them for the filter of this queue, named as in the list. Repeatable.")
  private List<String> queues = new ArrayList<>();

  @Option(
      names = "--subject",
      paramLabel = "SUBJECT",
      description = "Set them for this subject. Repeatable.")
  private List<String> subjects = new ArrayList<>();

  @Option(
      names = "--schema",
      paramLabel = "ID",
      description =
          "Set them for this Avro schema of the type bytes, and so for its stored values. Repeatable.")
  private List<Integer> schemas = new ArrayList<>();

  @Option(names = "--undecided", description = "Set them for every undecided object.")
  private boolean undecided;

  @Override
  public Integer call() {
    Set<StoredObject> selected = new LinkedHashSet<>();
    schemas.forEach(id -> selected.add(StoredObject.schema(id)));
    subjects.forEach(name -> selected.add(StoredObject.subject(name)));
    queues.forEach(name -> selected.add(StoredObject.queue(name)));
    if ((choice == null) != (selected.isEmpty() && !undecided)) {
      throw new ParameterException(
          spec.commandLine(),
          "use --set together with --queue, --subject, --schema or --undecided");
    }
    Semantics wanted = choice == null ? null : EnumChoices.parse("--set", choice, Semantics.class);
    PrintWriter out = spec.commandLine().getOut();
    try (Admin admin = connection.admin()) {
      if (wanted != null) {
        choose(admin, selected, wanted);
      }
      List<SemanticsInfo> objects = admin.schemas().listSemantics();
      switch (format.value()) {
        case JSON -> JsonOut.print(out, json -> SemanticsPrinter.write(objects, json));
        case TABLE -> SemanticsPrinter.print(objects, out);
      }
    }
    out.flush();
    return ExitCode.OK;
  }

  private void choose(Admin admin, Set<StoredObject> selected, Semantics wanted) {
    List<SemanticsInfo> listed = admin.schemas().listSemantics();
    listed.stream()
        .filter(each -> undecided && each.undecided())
        .forEach(each -> selected.add(each.object()));
    QueueSettings settings = QueueSettings.DEFAULTS.withFilterSemantics(wanted);
    selected.forEach(object -> check(admin, object, listed, settings));
    for (StoredObject object : selected) {
      switch (object.kind()) {
        case QUEUE -> admin.queues().alter(object.name(), settings);
        case SUBJECT -> admin.schemas().setSemantics(object.name(), wanted);
        case SCHEMA -> admin.schemas().setSemantics(Integer.parseInt(object.name()), wanted);
      }
    }
    listed.stream()
        .filter(each -> each.semantics() != wanted)
        .map(SemanticsInfo::object)
        .filter(object -> object.kind() == StoredObject.Kind.QUEUE && selected.contains(object))
        .forEach(queue -> reportSkipped(admin, queue));
  }

  /** A queue that skipped its backlog under the wrong semantics looks as if it were done. */
  private void reportSkipped(Admin admin, StoredObject queue) {
    Map<String, Long> dropped =
        admin.queues().describe(queue.name()).summary().figures().droppedTotal();
    long skipped = dropped.getOrDefault("filtered", 0L) + dropped.getOrDefault("filter-error", 0L);
    if (skipped > 0) {
      spec.commandLine()
          .getErr()
          .println(
              Terminal.printable(
                  "note: %s has skipped %s %s so far. 'funes queue rewind' filters retained records again, and also repeats acknowledged ones."
                      .formatted(
                          queue, SizeFormat.count(skipped), skipped == 1 ? "record" : "records")));
    }
  }

  /** Runs for all objects first, so that a wrong name changes nothing. */
  private void check(
      Admin admin, StoredObject object, List<SemanticsInfo> listed, QueueSettings settings) {
    if (object.kind() == StoredObject.Kind.SUBJECT) {
      // Frames in any topic may name its schemas, so it need not be listed.
      var _ = admin.schemas().describe(object.name(), true);
    } else if (listed.stream().noneMatch(each -> each.object().equals(object))) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          Terminal.printable(object + " does not exist, or means the same with both semantics"));
    } else if (object.kind() == StoredObject.Kind.QUEUE) {
      dataLoss.check(
          admin.assess(List.of(ProposedChange.alterQueue(object.name(), settings))),
          spec.commandLine().getErr());
    }
  }
}
