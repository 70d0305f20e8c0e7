package dev.funes.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks the directory of a node's Raft logs, which may be on a separate disk. It belongs to one
 * data directory permanently, and stores the same {@link NodeIdentity}. A node that started without
 * its logs would lose its votes, and one with stale logs or another node's would violate Raft's
 * guarantees.
 */
final class RaftData {
  private static final Pattern RAFT_GROUP =
      Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

  private RaftData() {}

  /**
   * {@linkplain #requireOwn Checks} the directory and stores the identity in it. The caller must
   * hold its lock.
   */
  static void claim(NodeConfig config, NodeIdentity identity) throws IOException {
    requireOwn(config, identity);
    identity.write(config.raftData());
  }

  /**
   * Checks that the directory belongs to the node. It creates nothing, because an operator may
   * still want to move the logs to that path.
   *
   * @throws StartException if the directory has another owner, or the logs are missing
   */
  static void requireOwn(NodeConfig config, NodeIdentity identity) throws IOException {
    Path directory = config.raftData();
    Path defaultDirectory = config.data().resolve(NodeConfig.RAFT_DATA_DEFAULT);
    if (!defaultDirectory.equals(directory) && hasLogs(defaultDirectory)) {
      throw new StartException(
          "%s: contains Raft logs, but 'raft-data' is %s; move the entire directory to that path"
              .formatted(defaultDirectory, directory));
    }
    NodeIdentity owner = NodeIdentity.read(directory, config);
    if (owner != null && !owner.dataId().equals(identity.dataId())) {
      throw new StartException(
          "%s: contains Raft logs that do not belong to the data directory %s"
              .formatted(directory, config.data()));
    }
    if (owner == null && identity.started() && !hasLogs(directory)) {
      throw new StartException(
          "%s: contains no Raft logs, but node %s has run before; check 'raft-data' and that its disk is mounted, or, if the logs are lost, use 'funes cluster replace-node %s ...'"
              .formatted(directory, config.self(), config.self()));
    }
  }

  /** Returns whether any node has used the directory. */
  static boolean hasLogs(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return false;
    }
    try (Stream<Path> files = Files.list(directory)) {
      return IdentityFile.exists(directory)
          || files.anyMatch(file -> RAFT_GROUP.matcher("" + file.getFileName()).matches());
    }
  }
}
