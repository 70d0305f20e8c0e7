package dev.funes.replication.disk;

import dev.funes.cluster.RaftGroupId;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * What a node must remember of its replicas beside their files, as small files in the directory of
 * the Raft logs.
 *
 * <ul>
 *   <li>{@code joined-<raft group id>}: the replica came to a raft group that had voters, so it
 *       never starts with voters of its own making.
 *   <li>{@code rejoin-<raft group id>}: the replica was found damaged, and must not vote or
 *       acknowledge before its raft group has forgotten it.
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

  /** A new cluster is being founded, and not all replicas of this node have been made. */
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
    DirectoryOperations.forceDirectory(directory);
  }

  private void delete(Path file) throws IOException {
    if (Files.deleteIfExists(file)) {
      DirectoryOperations.forceDirectory(directory);
    }
  }
}
