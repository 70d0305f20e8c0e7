package dev.funes.cli.offsets;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Hints;
import dev.funes.cli.common.Suggestions;
import dev.funes.cli.common.TopicFinder;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.GroupInfo;
import dev.funes.client.OffsetBookmark;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs requests about one consumer group and adds hints and name suggestions to their errors. */
record GroupQueries(Admin admin, String group) {
  private static final Set<String> MOMENT_FIELDS = Set.of("history_id", "timestamp_millis");

  <T> T execute(Supplier<T> call) {
    return execute(null, null, call);
  }

  /** Runs the request. The topic and bookmark names are used to explain a failure. */
  <T> T execute(@Nullable String topic, @Nullable String bookmark, Supplier<T> call) {
    try {
      return call.get();
    } catch (FunesException e) {
      throw explain(topic, bookmark, e);
    }
  }

  private RuntimeException explain(
      @Nullable String topic, @Nullable String bookmark, FunesException failure) {
    return switch (failure.code()) {
      case UNKNOWN_GROUP -> unknown();
      case UNKNOWN_TOPIC -> topic == null ? failure : TopicFinder.explain(admin, topic, failure);
      case UNKNOWN_BOOKMARK -> bookmark == null ? failure : unknownBookmark(bookmark, failure);
      case GROUP_RESETTING ->
          withHint(
              ExitCode.CONFLICT,
              failure,
              "funes offsets history " + Hints.quoted(group) + " --resets");
      case UNKNOWN_OUTCOME ->
          withHint(
              ExitCode.UNREACHABLE,
              failure,
              "funes offsets history " + Hints.quoted(group) + " --resets");
      case NOT_OWNER ->
          withHint(
              ExitCode.CONFLICT,
              failure,
              "use 'funes offsets reset' while the group has members; to list them: funes group describe "
                  + Hints.quoted(group));
      case BOOKMARK_EXISTS ->
          withHint(ExitCode.CONFLICT, failure, "use --replace to overwrite the bookmark");
      case INVALID_ARGUMENT ->
          MOMENT_FIELDS.contains(failure.field())
              ? withHint(
                  ExitCode.NOT_FOUND, failure, "funes offsets history " + Hints.quoted(group))
              : failure;
      default -> failure;
    };
  }

  /** Returns the failure for an unknown group, suggesting a similar name if there is one. */
  CommandFailure unknown() {
    return new CommandFailure(
        ExitCode.NOT_FOUND,
        "group '"
            + group
            + "' has no committed offsets"
            + didYouMean(group, admin.listGroups().stream().map(GroupInfo::name).toList()),
        "'funes offsets show' lists the groups; to set offsets for a new group, use"
            + " 'funes offsets reset' with --topic",
        null);
  }

  private CommandFailure unknownBookmark(String bookmark, FunesException failure) {
    List<String> names = admin.bookmarks(group).stream().map(OffsetBookmark::name).toList();
    return new CommandFailure(
        ExitCode.NOT_FOUND,
        "group '%s' has no bookmark '%s'%s".formatted(group, bookmark, didYouMean(bookmark, names)),
        "funes offsets bookmarks " + Hints.quoted(group),
        failure);
  }

  private static String didYouMean(String typed, Collection<String> known) {
    String closest = Suggestions.closest(typed, known);
    return closest == null ? "" : "; did you mean '" + closest + "'?";
  }

  private static CommandFailure withHint(int exitCode, FunesException failure, String hint) {
    return new CommandFailure(exitCode, String.valueOf(failure.getMessage()), hint, failure);
  }
}
