package dev.funes.cli.mirror;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.Compatibility;
import dev.funes.client.QueueInfo;
import dev.funes.client.QueueSettings;
import dev.funes.client.SchemaAdmin;
import dev.funes.client.Semantics;
import dev.funes.client.SemanticsInfo;
import dev.funes.client.StoredObject;
import dev.funes.client.SubjectVersion;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Makes the filter of a forked queue select the records that the original's selects. */
final class ForkFilter {
  private ForkFilter() {}

  /** Returns the settings of the copy, and registers the subjects that its filter decodes with. */
  static QueueSettings carryOver(
      Admin admin, QueueInfo original, QueueSettings settings, String target) {
    String filter = settings.filter();
    if (filter == null || filter.isEmpty()) {
      return settings;
    }
    Map<StoredObject, Semantics> listed =
        admin.schemas().listSemantics().stream()
            .collect(Collectors.toMap(SemanticsInfo::object, SemanticsInfo::semantics));
    Semantics semantics = listed.get(StoredObject.queue(original.name()));
    if (semantics == Semantics.LEGACY) {
      return settings.withFilterSemantics(semantics);
    }
    if (semantics != null || filter.contains("key_json")) {
      for (String suffix : List.of("-key", "-value")) {
        Semantics ofSubject = listed.get(StoredObject.subject(original.topic() + suffix));
        if (ofSubject != null) {
          copy(admin.schemas(), original.topic() + suffix, target + suffix, ofSubject);
        }
      }
    }
    return settings;
  }

  /**
   * Soft-deleted versions still decode. They go first, so that the latest version stays the same.
   */
  private static void copy(SchemaAdmin schemas, String from, String to, Semantics semantics) {
    List<SubjectVersion> versions =
        schemas.describe(from, true).versions().stream()
            .sorted(Comparator.comparing(each -> !each.deleted()))
            .toList();
    Compatibility mode = schemas.compatibility(to);
    if (versions.size() > 1) {
      schemas.setCompatibility(to, Compatibility.NONE);
    }
    for (SubjectVersion version : versions) {
      int id = schemas.register(to, schemas.get(version.id())).version().id();
      if (id != version.id()) {
        throw new CommandFailure(
            ExitCode.CONFLICT,
            "--queue: the filter needs schema %d in subject %s, where it got the id %d; import it with its id, and run the command again"
                .formatted(version.id(), to, id));
      }
    }
    if (versions.size() > 1) {
      schemas.setCompatibility(to, mode == schemas.compatibility("") ? null : mode);
    }
    if (semantics == Semantics.LEGACY) {
      schemas.setSemantics(to, semantics);
    }
  }
}
