package dev.funes.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.cluster.ClusterMembers;
import dev.funes.io.AtomicFiles;
import dev.funes.replication.backup.OffsetGap;
import dev.funes.replication.disk.DirectoryOperations;
import dev.funes.server.grpc.peer.FirstContact.PeerView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Records that a data directory comes from a backup: the file {@code restoring}, which is renamed
 * to {@code restored} when everything else is durable.
 *
 * @param dataId the id of the directory. Its upper half is the fingerprint of the restore, so nodes
 *     can tell whether they were restored alike
 */
record RestoreMark(String backupId, UUID dataId, boolean finished) {
  private static final String UNFINISHED = "restoring";
  private static final String FINISHED = "restored";

  /** Has the gap, which a resumed restore must repeat. */
  private static final String GAP = "restore-gap";

  static RestoreMark create(String backupId, long fingerprint) {
    return new RestoreMark(
        backupId, new UUID(fingerprint, UUID.randomUUID().getLeastSignificantBits()), false);
  }

  static @Nullable RestoreMark read(Path data) throws IOException {
    boolean finished = !Files.exists(data.resolve(UNFINISHED));
    Path file = data.resolve(finished ? FINISHED : UNFINISHED);
    if (!Files.isRegularFile(file)) {
      return null;
    }
    String[] words = Files.readString(file).strip().split(" ", 2);
    try {
      return new RestoreMark(words[0], UUID.fromString(words[words.length - 1]), finished);
    } catch (IllegalArgumentException e) {
      throw new StartException(file + ": is corrupt", e);
    }
  }

  static OffsetGap readGap(Path data) throws IOException {
    Path file = data.resolve(GAP);
    try {
      return Files.exists(file)
          ? new OffsetGap(Long.parseLong(Files.readString(file)))
          : OffsetGap.NONE;
    } catch (NumberFormatException e) {
      throw new StartException(file + ": is corrupt", e);
    }
  }

  static void requireNoneUnfinished(Path data) {
    if (Files.exists(data.resolve(UNFINISHED))) {
      throw new StartException(
          data + ": a restore was interrupted; run the same 'funes restore' again to finish it");
    }
  }

  long fingerprint() {
    return dataId.getMostSignificantBits();
  }

  void begin(Path data, OffsetGap gap) throws IOException {
    AtomicFiles.replace(data.resolve(GAP), Long.toString(gap.offsets()).getBytes(UTF_8));
    AtomicFiles.replace(data.resolve(UNFINISHED), (backupId + " " + dataId + "\n").getBytes(UTF_8));
  }

  void finish(Path data) throws IOException {
    DirectoryOperations.move(data.resolve(UNFINISHED), data.resolve(FINISHED));
  }

  /** Rejects the first start if another node's cluster does not come from the same restore. */
  void requireSameRestore(NodeConfig config, PeerView view) {
    int self = config.self().value();
    String expected = view.dataIds().getOrDefault(self, "");
    if (!view.founded() || expected.equals(ClusterMembers.reservation(fingerprint()))) {
      return;
    }
    throw new StartException(
        expected.isEmpty() || ClusterMembers.isReservation(expected)
            ? "node %d was restored from backup %s, but node %d was not restored from that backup with the same configuration, --label and offset gap; empty the directories of the node that was restored first, and restore it again"
                .formatted(self, backupId, view.respondedBy())
            : "node %d was restored from a backup, but the running cluster already knows it with other data; a backup cannot repair one node, so use 'funes cluster replace-node %d ...'"
                .formatted(self, self));
  }
}
