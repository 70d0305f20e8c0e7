package dev.funes.raft.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.io.Directories;
import dev.funes.raft.TermIndexed;
import dev.funes.raft.ratis.RatisIds;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.util.AtomicFileOutputStream;

/** Writes Ratis' files for a Raft group that continues from a checkpoint, with an empty log. */
public final class RestoredRaftLog {
  private RestoredRaftLog() {}

  public static void write(
      RaftGroupDirectory directory,
      TermIndexed checkpoint,
      List<NodeEndpoint> voters,
      List<NodeEndpoint> listeners)
      throws IOException {
    Path current = Files.createDirectories(directory.path().resolve("current"));
    write(
        current.resolve("raft-meta"),
        ("term=" + checkpoint.term() + "\nvotedFor=\n").getBytes(US_ASCII));
    write(
        current.resolve("raft-meta.conf"),
        LogEntryProto.newBuilder()
            .setTerm(checkpoint.term())
            .setIndex(checkpoint.index())
            .setConfigurationEntry(
                RaftConfigurationProto.newBuilder()
                    .addAllPeers(peers(voters, RaftPeerRole.FOLLOWER))
                    .addAllListeners(peers(listeners, RaftPeerRole.LISTENER)))
            .build()
            .toByteArray());
    for (Path each : List.of(current, directory.path(), directory.path().resolveSibling(""))) {
      Directories.sync(each);
    }
  }

  private static List<RaftPeerProto> peers(List<NodeEndpoint> nodes, RaftPeerRole role) {
    return nodes.stream()
        .map(
            node -> RatisIds.peer(node).getRaftPeerProto().toBuilder().setStartupRole(role).build())
        .toList();
  }

  /** The stream adds the checksum, and fsyncs. */
  private static void write(Path file, byte[] content) throws IOException {
    try (OutputStream out = new AtomicFileOutputStream(file.toFile())) {
      out.write(content);
    }
  }
}
