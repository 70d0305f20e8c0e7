package dev.funes.chaos.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The files of one node's Raft log for one raft group, known by their names alone. */
public record RaftLogFiles(Path directory) {
  private static final Pattern NAME = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-\\d+)?");

  /**
   * Locates the Raft log of a raft group.
   *
   * @param data the node's data directory
   * @param raftGroup 0 for the metadata
   */
  public static RaftLogFiles of(Path data, String clusterId, int raftGroup) {
    String name = "funes/" + clusterId + "/" + raftGroup;
    UUID id = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    return new RaftLogFiles(data.resolve("raft").resolve(id.toString()).resolve("current"));
  }

  /** The Raft index at which the oldest file starts; -1 if there is no file. */
  public long firstStartIndex() throws IOException {
    return startIndexes().min().orElse(-1);
  }

  /** The Raft index at which the newest file starts; -1 if there is no file. */
  public long lastStartIndex() throws IOException {
    return startIndexes().max().orElse(-1);
  }

  private LongStream startIndexes() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return LongStream.of(
          files
              .map(file -> NAME.matcher(String.valueOf(file.getFileName())))
              .filter(Matcher::matches)
              .mapToLong(name -> Long.parseLong(name.group(1)))
              .toArray());
    }
  }
}
