package dev.funes.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.replication.backup.OffsetGap;
import dev.funes.store.ObjectInfo;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The notes that restores and recoveries leave of their gaps in an object store. A later one with
 * the same gap would reuse the offsets that consumers of the earlier one have passed.
 *
 * <p>The key of a note is {@code restores/gaps/CLUSTER/GAP-NAME-node-ID} once that node is
 * complete, and ends in {@code -node-0} for a restore that has begun.
 *
 * @param cluster the source's part of the keys
 * @param timeMillis the time of the source's data. Restores before it do not count
 */
record EarlierGaps(ObjectStore store, String cluster, long timeMillis) {
  /** The node of a note that reserves a gap. */
  static final int BEGUN = 0;

  private static final String PREFIX = "restores/gaps/";
  private static final Pattern KEY =
      Pattern.compile(PREFIX + "([0-9a-f-]+)/([0-9]{1,13})-([a-z0-9-]+)-node-([0-9]{1,10})");

  /**
   * @param name the same on all nodes of a restore
   */
  record Note(String cluster, long gap, String name, long node, long timeMillis) {}

  static EarlierGaps of(ObjectStore store, String cluster, String clusterUuid, long timeMillis) {
    UUID id = UUID.nameUUIDFromBytes((cluster + " " + clusterUuid).getBytes(UTF_8));
    return new EarlierGaps(store, id.toString(), timeMillis);
  }

  /** Includes the notes of other clusters. */
  List<Note> read() throws StoreException {
    List<Note> notes = new ArrayList<>();
    for (ObjectInfo each : store.list(PREFIX)) {
      Matcher key = KEY.matcher(each.key());
      if (key.matches()) {
        notes.add(
            new Note(
                key.group(1),
                Long.parseLong(key.group(2)),
                key.group(3),
                Long.parseLong(key.group(4)),
                each.modifiedMillis()));
      }
    }
    return notes;
  }

  /**
   * Returns the least gap that is clear of the earlier ones, or 0 if there are none. The gaps of
   * other clusters add up, because those may descend from this one. Their sum is limited, because
   * it would double with each of several unrelated clusters.
   */
  long minimum(List<Note> notes) {
    Map<String, Long> largest =
        notes.stream()
            .filter(this::counts)
            .collect(Collectors.toMap(Note::cluster, Note::gap, Math::max));
    long own = largest.getOrDefault(cluster, 0L);
    long others = largest.values().stream().mapToLong(gap -> gap).sum() - own;
    return largest.isEmpty()
        ? 0
        : own + Math.min(others, OffsetGap.OFFSETS_MAX) + OffsetGap.OFFSETS_USUAL;
  }

  /** Whether the cluster of this note may have used offsets that the source's data lacks. */
  boolean counts(Note note) {
    return note.node != BEGUN && note.timeMillis >= timeMillis;
  }

  boolean isOwn(Note note) {
    return note.cluster.equals(cluster);
  }

  void note(OffsetGap gap, String name, int node) throws StoreException {
    store.put(
        "%s%s/%d-%s-node-%d".formatted(PREFIX, cluster, gap.offsets(), name, node),
        new byte[] {'\n'});
  }
}
