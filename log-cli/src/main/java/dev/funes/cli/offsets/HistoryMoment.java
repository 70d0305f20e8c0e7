package dev.funes.cli.offsets;

import dev.funes.cli.format.TimeFormat;
import dev.funes.client.Admin;
import dev.funes.client.CommittedOffset;
import dev.funes.client.OffsetsAt;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A point in a consumer group's offset history, parsed from an argument.
 *
 * @param at null for the current offsets
 */
record HistoryMoment(String typed, @Nullable OffsetsAt at) {
  static final String BOOKMARK = "bookmark:";

  private static final String LANGUAGE =
      "now, @timestamp, @-1h for an hour ago, a history entry ID or bookmark:NAME";

  static HistoryMoment parse(String text, InstantSource clock) {
    if (text.equals("now")) {
      return new HistoryMoment(text, null);
    }
    if (text.startsWith("@")) {
      return new HistoryMoment(
          text, new OffsetsAt.Time(TimeFormat.parseTimestamp(text.substring(1), clock)));
    }
    if (text.startsWith(BOOKMARK)) {
      return new HistoryMoment(text, new OffsetsAt.Bookmark(text.substring(BOOKMARK.length())));
    }
    String id = text.startsWith("#") ? text.substring(1) : text;
    if (id.matches("[0-9]{1,18}")) {
      return new HistoryMoment(text, new OffsetsAt.Entry(Long.parseLong(id)));
    }
    throw new IllegalArgumentException(
        "'" + text + "' is not a point in the history: use " + LANGUAGE);
  }

  /** Returns the group's committed offsets at this point. */
  List<CommittedOffset> offsets(Admin admin, String group) {
    OffsetsAt then = at;
    if (then == null) {
      return admin.committedOffsets(group);
    }
    String bookmark = then instanceof OffsetsAt.Bookmark(String name) ? name : null;
    return new GroupQueries(admin, group)
        .execute(null, bookmark, () -> admin.committedOffsetsAt(group, then));
  }
}
