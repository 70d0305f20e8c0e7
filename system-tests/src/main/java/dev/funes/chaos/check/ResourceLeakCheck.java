package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.KeyedOp;
import dev.funes.chaos.history.MessageOp;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.QueueOp;
import dev.funes.chaos.history.ResendOp;
import dev.funes.chaos.history.RunInfo;
import dev.funes.chaos.history.TransferOp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * C13: the nodes' resource usage does not grow during a run.
 *
 * <p>For a node sampled for at least ten minutes, two windows are compared, each a sixth of that
 * time. The first starts after a quarter, to skip the warm-up, and the second ends with the run.
 * Each process that lived as long is also evaluated separately, so that restarts cannot hide a
 * leak. Heap and disk usage fluctuate, so a window's minimum is used; for native memory,
 * descriptors and threads, its median. A node's windows exclude the first 30 seconds of each
 * process. If a node restarted, its native memory counts only after five minutes, and {@link
 * MallocGrowth} finds the small leaks in a run without restarts.
 *
 * <p>Shorter runs compare up to three of the first and the last samples taken between faults,
 * without disk and native memory. Disk usage is compared only if every topic has a retention size
 * and their total has been reached; until then it has to grow.
 *
 * <p>A scale-out changes how many replicas each node has, so only later samples are compared. The
 * topics of the extra workloads keep their records, so their final size is limited by what was sent
 * instead.
 */
final class ResourceLeakCheck implements Check {
  private static final long LONG_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** A younger process has much less native memory than an old one. */
  private static final long NATIVE_WARM_UP_NANOS = TimeUnit.MINUTES.toNanos(5);

  private static final int WARM_UP_OF = 4;
  private static final int WINDOW_OF = 6;
  private static final int STEADY_SAMPLES_MIN = 6;

  /** A small record with its batch header, its transaction markers and its copies. */
  private static final long EXTRA_BYTES_PER_RECORD = 2 << 10;

  /** The large values that compaction keeps, and files that wait for the next checkpoint. */
  private static final long EXTRA_SLACK_BYTES = 32 << 20;

  @Override
  public String name() {
    return "C13";
  }

  @Override
  public String title() {
    return "nodes do not leak memory, file descriptors, threads or disk space";
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    Map<Integer, List<Op.Sample>> nodes = new TreeMap<>();
    long scaledNanos =
        history.all(Op.Fault.class).stream()
            .filter(fault -> fault.name().startsWith("scale-out"))
            .mapToLong(Op.Fault::endedNanos)
            .max()
            .orElse(Long.MIN_VALUE);
    for (Op.Sample sample : history.all(Op.Sample.class)) {
      verdict.count("samples", 1);
      verdict.most("most heap, MiB", sample.heapBytes() >> 20);
      verdict.most("most native memory, MiB", sample.nativeBytes() >> 20);
      verdict.most("most descriptors", sample.descriptors());
      verdict.most("most threads", sample.threads());
      verdict.most("most disk, MiB", sample.diskBytes() >> 20);
      if (sample.invokedNanos() >= scaledNanos) {
        nodes.computeIfAbsent(sample.node(), _ -> new ArrayList<>()).add(sample);
      }
    }
    ResourceGrowth growth =
        new ResourceGrowth(
            history.info().limits().growthPercent(),
            diskBytesKept(history.info().topics()),
            verdict);
    nodes.forEach((node, samples) -> evaluate(node, samples, growth, verdict));
    if (scaledNanos != Long.MIN_VALUE) {
      String steady = "nodes with a steady phase after the scale-out";
      verdict
          .count(
              steady,
              nodes.values().stream()
                  .filter(own -> settled(own).size() >= STEADY_SAMPLES_MIN)
                  .count())
          .require(steady);
    }
    if (history.info().limits().comparesMalloc()) {
      nodes.forEach((node, samples) -> MallocGrowth.evaluate(node, samples, verdict));
    }
    limitExtraTopics(history, nodes.values(), verdict);
    return verdict
        .require("comparisons of heap")
        .require("comparisons of descriptors")
        .done("comparisons of threads");
  }

  private static void limitExtraTopics(
      History history, Collection<List<Op.Sample>> nodes, Verdict.Builder verdict) {
    long sent =
        (long) history.all(KeyedOp.Send.class).size()
            + history.all(QueueOp.Send.class).size()
            + (long) TransferOp.QUEUES.size() * history.all(TransferOp.Offered.class).size()
            // Two queues and an exchange store an AMQP message.
            + 3L * history.all(ResendOp.Attempt.class).size()
            + history.all(MessageOp.Sent.class).size();
    long limit = EXTRA_SLACK_BYTES + sent * EXTRA_BYTES_PER_RECORD;
    for (List<Op.Sample> samples : nodes) {
      Op.Sample last = samples.getLast();
      if (last.settled() && last.extraDiskBytes() > 0) {
        verdict.most("final size of the extra topics, KiB", last.extraDiskBytes() >> 10);
        if (last.extraDiskBytes() > limit) {
          verdict.red(
              last.invokedNanos(),
              "node %d keeps %d MiB for %d records of the extra workloads; the limit is %d MiB"
                  .formatted(last.node(), last.extraDiskBytes() >> 20, sent, limit >> 20));
        }
      }
    }
  }

  private static List<Op.Sample> settled(List<Op.Sample> samples) {
    return samples.stream().filter(Op.Sample::settled).toList();
  }

  private static long diskBytesKept(List<RunInfo.TopicPlan> topics) {
    return topics.stream().anyMatch(topic -> topic.retentionBytes() == 0)
        ? ResourceGrowth.UNLIMITED
        : topics.stream().mapToLong(topic -> topic.retentionBytes() * topic.partitions()).sum();
  }

  private static void evaluate(
      int node, List<Op.Sample> samples, ResourceGrowth growth, Verdict.Builder verdict) {
    String name = "node " + node;
    Map<Long, List<Op.Sample>> processes = new TreeMap<>();
    for (Op.Sample sample : samples) {
      processes.computeIfAbsent(sample.pid(), _ -> new ArrayList<>()).add(sample);
    }
    List<Op.Sample> warm = samples.stream().filter(sample -> !sample.young()).toList();
    if (isLong(samples)
        && windows(name + ", " + processes.size() + " processes", samples, warm, growth)) {
      verdict.count("nodes compared", 1);
    } else {
      List<Op.Sample> settled = settled(samples);
      if (settled.size() >= 2) {
        verdict.count("nodes compared", 1);
        int few = Math.max(1, Math.min(3, settled.size() / 2));
        growth.evaluate(
            name + ", between faults",
            settled.subList(0, few),
            settled.subList(settled.size() - few, settled.size()),
            false,
            _ -> false);
      }
    }
    if (processes.size() > 1) {
      processes.forEach((pid, own) -> {
        if (isLong(own) && windows(name + ", process " + pid, own, own, growth)) {
          verdict.count("processes compared", 1);
        }
      });
    }
  }

  private static boolean isLong(List<Op.Sample> samples) {
    return samples.getLast().invokedNanos() - samples.getFirst().invokedNanos() >= LONG_NANOS;
  }

  /**
   * Compares the two windows. Returns false if one has no sample, as when all its processes had
   * just started.
   *
   * @param all the samples that define the time span
   * @param counted the samples to compare
   */
  private static boolean windows(
      String name, List<Op.Sample> all, List<Op.Sample> counted, ResourceGrowth growth) {
    long begin = all.getFirst().invokedNanos();
    long end = all.getLast().invokedNanos();
    long first = begin + (end - begin) / WARM_UP_OF;
    long width = (end - begin) / WINDOW_OF;
    List<Op.Sample> early = between(counted, first, first + width);
    List<Op.Sample> late = between(counted, end - width, end);
    if (early.isEmpty() || late.isEmpty()) {
      return false;
    }
    growth.evaluate(
        "%s, %d to %d s compared with %d to %d s"
            .formatted(
                name, seconds(first), seconds(first + width), seconds(end - width), seconds(end)),
        early,
        late,
        true,
        warmAmong(all));
    return true;
  }

  private static Predicate<Op.Sample> warmAmong(List<Op.Sample> samples) {
    Map<Long, Long> startNanos = new HashMap<>();
    samples.forEach(sample -> startNanos.putIfAbsent(sample.pid(), sample.invokedNanos()));
    return sample ->
        startNanos.size() == 1
            || sample.invokedNanos() - startNanos.getOrDefault(sample.pid(), 0L)
                >= NATIVE_WARM_UP_NANOS;
  }

  private static List<Op.Sample> between(List<Op.Sample> samples, long from, long to) {
    return samples.stream()
        .filter(sample -> sample.invokedNanos() >= from && sample.invokedNanos() <= to)
        .toList();
  }

  private static long seconds(long nanos) {
    return TimeUnit.NANOSECONDS.toSeconds(nanos);
  }
}
