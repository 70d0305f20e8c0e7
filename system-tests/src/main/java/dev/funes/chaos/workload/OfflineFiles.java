package dev.funes.chaos.workload;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.chaos.history.ChaosJson;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.WorkLog;
import dev.funes.client.TopicPartition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Runs {@code funes verify} on a stopped node's files. */
final class OfflineFiles {
  /** A partition's folder: topic, partition, the id of the topic, and a suffix after a move. */
  private static final Pattern FOLDER = Pattern.compile("(.+)-(\\d{1,9})\\.\\d+(?:\\.moved-\\d+)?");

  private OfflineFiles() {}

  /** Returns null unless this is the name of a partition's directory. */
  static @Nullable TopicPartition partitionOf(String folder) {
    Matcher name = FOLDER.matcher(folder);
    return name.matches()
        ? new TopicPartition(name.group(1), Integer.parseInt(name.group(2)))
        : null;
  }

  static void verify(
      Path funes,
      int node,
      Path data,
      Map<TopicPartition, Integer> numbers,
      WorkLog log,
      FinalReads.Verified others) {
    // Verify only this directory: the quarantined files beside it are known to be corrupt.
    String groups = data.resolve("groups").toString();
    String every = Integer.toString(Op.Piece.OFFSETS);
    try {
      Process process =
          new ProcessBuilder(
                  funes.toString(), "verify", groups, "--digest-every", every, "-f", "json")
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      int exit = process.waitFor();
      report(node, exit, output, numbers, log, others);
    } catch (IOException e) {
      log.files(node, false, "funes verify could not be run: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void report(
      int node,
      int exit,
      String output,
      Map<TopicPartition, Integer> numbers,
      WorkLog log,
      FinalReads.Verified others)
      throws IOException {
    List<String> problems = new ArrayList<>();
    int partitions = 0;
    for (String line : output.lines().toList()) {
      JsonNode partition = ChaosJson.MAPPER.readTree(line);
      partitions++;
      if (!partition.path("whole").asBoolean()) {
        problems.add(partition.path("directory").asText() + ": " + partition.path("problems"));
      }
      TopicPartition found = partitionOf(partition.path("partition").asText());
      if (found == null) {
        continue;
      }
      Integer part = numbers.get(found);
      if (part != null) {
        log.replica(replica(node, part, partition));
      } else {
        others.accept(
            node, found, partition.path("endOffset").asLong(), partition.path("sha256").asText());
      }
    }
    boolean clean = problems.isEmpty() && exit == 0;
    log.files(
        node,
        clean,
        clean
            ? partitions + " partitions are intact"
            : "exit code %d, %s".formatted(exit, problems));
  }

  private static Op.Replica replica(int node, int part, JsonNode partition) {
    List<Op.Piece> pieces = new ArrayList<>();
    for (JsonNode piece : partition.path("digests")) {
      pieces.add(
          new Op.Piece(
              piece.path("startOffset").asLong(),
              piece.path("endOffset").asLong(),
              piece.path("sha256").asText()));
    }
    return new Op.Replica(
        0,
        node,
        part,
        "files",
        partition.path("startOffset").asLong(),
        partition.path("endOffset").asLong(),
        partition.path("sha256").asText(),
        partition.path("bytes").asLong(-1),
        pieces);
  }
}
