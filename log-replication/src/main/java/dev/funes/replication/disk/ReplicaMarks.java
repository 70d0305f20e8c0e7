package dev.funes.replication.disk;

import dev.funes.cluster.RaftGroupId;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Stores the membership history of a node's replicas as marker files in the Raft log directory.
 *
 * <ul>
 *   <li>{@code joined-<raft group id>}: the replica joined an existing Raft group, so it must never
 *       bootstrap its own set of voters.
 *   <li>{@code rejoin-<raft group id>}: the replica was corrupt, and must not vote or acknowledge
 *       until its Raft group has removed it from the voters.
 *   <li>{@code seen-<raft group id>}: this node has had its one chance to found an added Raft
 *       group. The mark outlives the replica, because a restart replays old metadata.
 * </ul>
 */
public final class ReplicaMarks {

  private static final String FOUNDING = "founding";

  private final Path directory;
  private final String clusterId;

  public ReplicaMarks(Path directory, String clusterId) throws IOException {
    this.directory = directory;
    this.clusterId = clusterId;
    DirectoryOperations.createDirectories(directory);
  }

  public boolean hasJoined(RaftGroupId id) {
    return Files.exists(joined(id));
  }

  public void setJoined(RaftGroupId id) throws IOException {
    write(joined(id), "");
  }

  public void clearJoined(RaftGroupId id) throws IOException {
    delete(joined(id));
  }

  public boolean mustRejoin(RaftGroupId id) {
    return Files.exists(rejoin(id));
  }

  public void setRejoin(RaftGroupId id, String reason) throws IOException {
    write(rejoin(id), reason);
  }

  public void clearRejoin(RaftGroupId id) throws IOException {
    delete(rejoin(id));
  }

  public boolean hasSeen(RaftGroupId id) {
    return Files.exists(seen(id));
  }

  public void setSeen(RaftGroupId id) throws IOException {
    if (!hasSeen(id)) {
      write(seen(id), "");
    }
  }

  /** Returns true while a founding node of a new cluster has not created all its replicas. */
  public boolean isFounding() {
    return Files.exists(directory.resolve(FOUNDING));
  }

  public void setFounding() throws IOException {
    write(directory.resolve(FOUNDING), "");
  }

  public void clearFounding() throws IOException {
    delete(directory.resolve(FOUNDING));
  }

  private Path seen(RaftGroupId id) {
    return directory.resolve("seen-" + id.uuid(clusterId));
  }

  private Path joined(RaftGroupId id) {
    return directory.resolve("joined-" + id.uuid(clusterId));
  }

  private Path rejoin(RaftGroupId id) {
    return directory.resolve("rejoin-" + id.uuid(clusterId));
  }

  private void write(Path file, String text) throws IOException {
    Files.writeString(file, text, StandardCharsets.UTF_8);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
    DirectoryOperations.fsyncDirectory(directory);
  }

  private void delete(Path file) throws IOException {
    if (Files.deleteIfExists(file)) {
      DirectoryOperations.fsyncDirectory(directory);
    }
  }
}
