package dev.funes.chaos.workload;

import dev.funes.chaos.cluster.DataSize;
import dev.funes.chaos.history.NemesisLog;
import dev.funes.chaos.history.Op;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Looks at what the process of a node uses, from outside. Linux; elsewhere nothing is known. */
public final class ProcessSampler {
  private static final Pattern HEAP = Pattern.compile("committed (\\d+)K, used (\\d+)K");
  private static final Pattern TOPIC = Pattern.compile("/partitions/([^/]+)-\\d+\\.\\d+/");
  private static final long UNKNOWN = -1;

  private ProcessSampler() {}

  /**
   * Notes what a node uses now.
   *
   * @param pid of its process
   * @param data its data directory
   * @param extraTopics the topics whose disk use is recorded separately
   * @param settled true: the node is at rest, so this is compared with other samples of that kind,
   *     and its heap is collected first
   */
  public static void sample(
      NemesisLog log, int node, long pid, Path data, Set<String> extraTopics, boolean settled) {
    Path process = Path.of("/proc", Long.toString(pid));
    Heap heap = heap(pid, settled);
    log.sample(
        new Op.Sample(
            0,
            node,
            heap.usedBytes,
            entries(process.resolve("fd")),
            entries(process.resolve("task")),
            nativeBytes(process.resolve("status"), heap),
            bytesBelow(data, file -> !belongsTo(extraTopics, file)),
            settled,
            pid,
            bytesBelow(data, file -> belongsTo(extraTopics, file))));
  }

  private static long entries(Path directory) {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.count();
    } catch (IOException | UncheckedIOException e) {
      return UNKNOWN; // the process has ended
    }
  }

  /** Without mapped files, which are the page cache's. */
  private static long nativeBytes(Path status, Heap heap) {
    if (heap.committedBytes < 0) {
      return UNKNOWN;
    }
    try (Stream<String> lines = Files.lines(status)) {
      return lines
          .filter(line -> line.startsWith("RssAnon:"))
          .map(line -> line.replaceAll("\\D", ""))
          .mapToLong(kib -> Math.max(0, (Long.parseLong(kib) << 10) - heap.committedBytes))
          .findFirst()
          .orElse(UNKNOWN);
    } catch (IOException | UncheckedIOException e) {
      return UNKNOWN;
    }
  }

  private static boolean belongsTo(Set<String> topics, Path file) {
    Matcher topic = TOPIC.matcher(file.toString());
    return topic.find() && topics.contains(topic.group(1));
  }

  private static long bytesBelow(Path data, Predicate<Path> counted) {
    try {
      return Files.isDirectory(data) ? DataSize.of(data, counted) : UNKNOWN;
    } catch (IOException e) {
      return UNKNOWN;
    }
  }

  private record Heap(long committedBytes, long usedBytes) {}

  /** What is used is what is live after a full collection. */
  private static Heap heap(long pid, boolean collect) {
    if (collect) {
      var _ = JvmCommands.run(pid, "GC.run");
    }
    Matcher heap = HEAP.matcher(JvmCommands.run(pid, "GC.heap_info"));
    return heap.find()
        ? new Heap(Long.parseLong(heap.group(1)) << 10, Long.parseLong(heap.group(2)) << 10)
        : new Heap(UNKNOWN, UNKNOWN);
  }
}
