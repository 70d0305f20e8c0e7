package dev.funes.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The directory of a node's Raft logs, which may be on a disk of its own. It goes with one data
 * directory for ever: a node that starts without its logs has forgotten its votes, and one that
 * starts with those of a time before, or of another node, breaks what was promised. So it has the
 * same {@link NodeIdentity} in it.
 */
final class RaftData {
  private static final Pattern RAFT_GROUP =
      Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

  private RaftData() {}

  /** Marks the directory as the node's, which holds it, if it {@linkplain #requireOwn may}. */
  static void claim(NodeConfig config, NodeIdentity identity) throws IOException {
    requireOwn(config, identity);
    identity.write(config.raftData());
  }

  /**
   * Writes nothing, and makes no directory: somebody may want to move the logs there.
   *
   * @throws StartException when the directory is not the node's, or its logs are missing
   */
  static void requireOwn(NodeConfig config, NodeIdentity identity) throws IOException {
    Path directory = config.raftData();
    Path usual = config.data().resolve(NodeConfig.RAFT_DATA_DEFAULT);
    if (!usual.equals(directory) && hasLogs(usual)) {
      throw new StartException(
          "%s: contains Raft logs, but 'raft-data' is %s; move the entire directory to that path"
              .formatted(usual, directory));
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

  /** Whether some node has used it. */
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
