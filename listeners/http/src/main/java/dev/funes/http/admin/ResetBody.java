package dev.funes.http.admin;

import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.InputChecks;
import dev.funes.proto.v1.ResetOffsetsRequest;
import dev.funes.proto.v1.ResetTopic;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The schema Reset. Its methods throw {@link HttpProblem}. */
record ResetBody(
    @Nullable To to,
    @Nullable Long timeMillis,
    @Nullable Long offset,
    @Nullable Long shiftBy,
    @Nullable String bookmark,
    @Nullable Long historyId,
    @Nullable List<@Nullable Selection> topics,
    @Nullable Boolean dryRun) {
  private static final int SELECTED_MAX = 10_000;

  enum To {
    START,
    END,
    TIME,
    OFFSET,
    SHIFT,
    BOOKMARK,
    HISTORY
  }

  record Selection(@Nullable String topic, @Nullable List<@Nullable Integer> partitions) {}

  /** With {@link To#HISTORY}, the result still lacks its targets. */
  ResetOffsetsRequest.Builder toRequest(String group) {
    To target = InputChecks.required("to", to);
    requireOnlyWith(To.TIME, "timeMillis", timeMillis);
    requireOnlyWith(To.OFFSET, "offset", offset);
    requireOnlyWith(To.SHIFT, "shiftBy", shiftBy);
    requireOnlyWith(To.BOOKMARK, "bookmark", bookmark);
    requireOnlyWith(To.HISTORY, "historyId", historyId);
    ResetOffsetsRequest.Builder reset =
        ResetOffsetsRequest.newBuilder()
            .setGroup(group)
            .addAllTopics(selected())
            .setDryRun(Boolean.TRUE.equals(dryRun));
    return switch (target) {
      case START -> reset.setStart(true);
      case END -> reset.setEnd(true);
      case TIME -> reset.setTimestampMillis(InputChecks.atLeast("timeMillis", 0, timeMillis));
      case OFFSET -> reset.setOffset(InputChecks.atLeast("offset", 0, offset));
      case SHIFT -> reset.setShiftBy(InputChecks.required("shiftBy", shiftBy));
      case BOOKMARK -> reset.setBookmark(InputChecks.required("bookmark", bookmark));
      case HISTORY -> reset;
    };
  }

  private void requireOnlyWith(To target, String field, @Nullable Object value) {
    if (value != null && to != target) {
      throw HttpProblem.invalid(
          field, field + " is allowed only when to is " + ApiValues.name(target));
    }
  }

  /** An empty list is rejected, because the broker would take it to mean everything. */
  private List<ResetTopic> selected() {
    if (topics == null) {
      return List.of();
    }
    InputChecks.requireCount("topics", topics, SELECTED_MAX);
    List<ResetTopic> selected = new ArrayList<>();
    for (int i = 0; i < topics.size(); i++) {
      String field = "topics[" + i + "]";
      Selection selection = InputChecks.required(field, topics.get(i));
      ResetTopic.Builder topic =
          ResetTopic.newBuilder()
              .setTopic(InputChecks.required(field + ".topic", selection.topic()));
      List<@Nullable Integer> partitions = selection.partitions();
      if (partitions != null) {
        InputChecks.requireCount(field + ".partitions", partitions, SELECTED_MAX);
        for (int j = 0; j < partitions.size(); j++) {
          topic.addPartitions(
              InputChecks.required(field + ".partitions[" + j + "]", partitions.get(j)));
        }
      }
      selected.add(topic.build());
    }
    return List.copyOf(selected);
  }
}
