package dev.funes.cli.mirror;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.Compatibility;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.QueueInfo;
import dev.funes.client.QueueSettings;
import dev.funes.client.SchemaAdmin;
import dev.funes.client.SchemaMode;
import dev.funes.client.SchemaType;
import dev.funes.client.Semantics;
import dev.funes.client.SubjectVersion;
import dev.funes.client.TopicSchema;
import dev.funes.filter.Filter;
import java.util.Comparator;
import java.util.List;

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
    Filter compiled = Filter.compile(filter);
    if (settings.filterSemantics() == Semantics.LEGACY && !compiled.readsKeyJson()) {
      return settings;
    }
    SchemaAdmin schemas = admin.schemas();
    String topic = original.topic();
    TopicSchema own = admin.describeTopic(topic).topic().schema();
    boolean hasKeySubject = decodes(schemas, topic + "-key");
    boolean hasValueSubject =
        own.mode() != SchemaMode.PLAIN
            && !(topic + "-value").equals(own.subject())
            && decodes(schemas, topic + "-value");
    if (compiled.readsKeyJson()
        || compiled.readsSearchText()
        || (compiled.readsKey() && hasKeySubject)
        || (compiled.readsJson() && hasValueSubject)) {
      if (hasKeySubject) {
        copy(schemas, topic + "-key", target + "-key");
      }
      if (hasValueSubject) {
        copy(schemas, topic + "-value", target + "-value");
      }
    }
    return settings;
  }

  /** False for a subject that is missing or hidden, or has only XSDs, which nothing frames. */
  private static boolean decodes(SchemaAdmin schemas, String subject) {
    try {
      return schemas.describe(subject, true).versions().stream()
          .anyMatch(each -> schemas.get(each.id()).type() != SchemaType.XSD);
    } catch (FunesException e) {
      if (e.code() == ErrorCode.UNKNOWN_SUBJECT || e.code() == ErrorCode.PERMISSION_DENIED) {
        return false;
      }
      throw e;
    }
  }

  /**
   * Soft-deleted versions still decode. They go first, so that the latest version stays the same.
   */
  private static void copy(SchemaAdmin schemas, String from, String to) {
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
    if (schemas.semantics(from) == Semantics.LEGACY) {
      schemas.setSemantics(to, Semantics.LEGACY);
    }
  }
}
