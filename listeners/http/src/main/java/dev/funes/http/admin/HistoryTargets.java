package dev.funes.http.admin;

import dev.funes.http.web.HttpProblem;
import dev.funes.proto.v1.OffsetTargets;
import dev.funes.proto.v1.ResetTopic;
import dev.funes.proto.v1.StoredOffset;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Chooses the offsets of a history entry that a reset restores, by the rules for a bookmark. */
final class HistoryTargets {
  private static final int TARGETS_MAX = 20_000;

  private HistoryTargets() {}

  /** Throws {@link HttpProblem} if a selected topic or partition had no offset. */
  static OffsetTargets of(long historyId, List<StoredOffset> past, List<ResetTopic> selected) {
    Map<String, Map<Integer, StoredOffset>> byTopic =
        past.stream()
            .collect(
                Collectors.groupingBy(
                    StoredOffset::getTopic,
                    Collectors.toMap(StoredOffset::getPartition, offset -> offset)));
    Set<StoredOffset> chosen = new HashSet<>(selected.isEmpty() ? past : List.of());
    for (ResetTopic topic : new LinkedHashSet<>(selected)) {
      Map<Integer, StoredOffset> offsets = byTopic.get(topic.getTopic());
      if (offsets == null) {
        throw missing("topics", "topic " + topic.getTopic(), historyId);
      }
      for (int partition :
          topic.getPartitionsCount() == 0 ? offsets.keySet() : topic.getPartitionsList()) {
        StoredOffset offset = offsets.get(partition);
        if (offset == null) {
          throw missing("topics", "partition " + partition + " of " + topic.getTopic(), historyId);
        }
        chosen.add(offset);
      }
    }
    if (chosen.isEmpty()) {
      throw missing("historyId", "any existing topic", historyId);
    }
    if (chosen.size() > TARGETS_MAX) {
      throw HttpProblem.invalid(
          "topics",
          "topics must select at most %d partitions when to is history, selects %d"
              .formatted(TARGETS_MAX, chosen.size()));
    }
    OffsetTargets.Builder targets = OffsetTargets.newBuilder();
    for (StoredOffset offset : chosen) {
      targets
          .addTargetsBuilder()
          .setTopic(offset.getTopic())
          .setPartition(offset.getPartition())
          .setOffset(offset.getOffset());
    }
    return targets.build();
  }

  private static HttpProblem missing(String field, String what, long historyId) {
    return HttpProblem.invalid(
        field, "the group had no offset for %s after history entry %d".formatted(what, historyId));
  }
}
