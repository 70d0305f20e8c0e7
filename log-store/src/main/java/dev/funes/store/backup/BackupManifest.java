package dev.funes.store.backup;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A complete backup.
 *
 * @param timeMillis the instant that the backup shows
 * @param sizeBytes the size of all files
 * @param uploadedBytes what the store did not have before
 * @param parts by Raft group, starting with the metadata: the file that lists the group's files
 */
public record BackupManifest(
    String id,
    String cluster,
    long timeMillis,
    int featureLevel,
    int topics,
    int partitions,
    long sizeBytes,
    long uploadedBytes,
    List<BackupFile> parts) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss").withZone(ZoneOffset.UTC);

  public BackupManifest {
    parts = List.copyOf(parts);
    // The name is printed.
    if (parts.isEmpty() || !cluster.matches("[ -~]+")) {
      throw new IllegalArgumentException("a backup needs a cluster name and its metadata");
    }
  }

  /** Empty if the cluster had no UUID. It is stored as the identity of the first part. */
  public String clusterUuid() {
    return parts.getFirst().identity();
  }

  /** Returns a copy that belongs to the cluster with this UUID. */
  public BackupManifest withClusterUuid(String uuid) {
    List<BackupFile> marked = new ArrayList<>(parts);
    BackupFile first = parts.getFirst();
    marked.set(0, new BackupFile(first.name(), first.sizeBytes(), uuid, first.chunks()));
    return new BackupManifest(
        id,
        cluster,
        timeMillis,
        featureLevel,
        topics,
        partitions,
        sizeBytes,
        uploadedBytes,
        marked);
  }

  /** Returns an id such as {@code 20261226-191500-3fa9}. */
  public static String newId(long nowMillis) {
    return "%s-%04x"
        .formatted(
            TIME.format(Instant.ofEpochMilli(nowMillis)),
            ThreadLocalRandom.current().nextInt(1 << 16));
  }

  /** True if the first id is from an earlier second. Ids of the same second have no order. */
  public static boolean startedBefore(String id, String other) {
    return id.compareTo(other.substring(0, other.lastIndexOf('-'))) < 0;
  }

  public static boolean isId(String text) {
    return text.matches("[0-9]{8}-[0-9]{6}-[0-9a-f]{4}");
  }
}
