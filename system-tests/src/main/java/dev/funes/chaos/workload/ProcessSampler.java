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

/** Samples a node's resource usage from outside its process. Needs Linux. */
public final class ProcessSampler {
  private static final Pattern HEAP = Pattern.compile("committed (\\d+)K, used (\\d+)K");
  private static final Pattern TOPIC =
      Pattern.compile("/partitions/([^/]+)-\\d+\\.\\d+(?:\\.moved-\\d+)?/");
  private static final long UNKNOWN = -1;

  private ProcessSampler() {}

  /**
   * Records a node's current resource usage.
   *
   * @param data its data directory
   * @param extraTopics the topics whose disk use is recorded separately
   * @param settled true between faults; a full GC then precedes the sample, to make such samples
   *     comparable
   * @param young see {@link Op.Sample#young}
   */
  public static void sample(
      NemesisLog log,
      int node,
      long pid,
      Path data,
      Set<String> extraTopics,
      boolean settled,
      boolean young) {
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
            bytesBelow(data, file -> belongsTo(extraTopics, file)),
            young,
            MallocUsage.bytesOf(pid)));
  }

  private static long entries(Path directory) {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.count();
    } catch (IOException | UncheckedIOException e) {
      return UNKNOWN; // the process has ended
    }
  }

  /** Excludes mapped files, which belong to the page cache. */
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

  /** Reads the heap usage, optionally after a full GC so that only live objects count. */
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
