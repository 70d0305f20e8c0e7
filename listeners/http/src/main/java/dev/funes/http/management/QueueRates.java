package dev.funes.http.management;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.proto.v1.QueueSummary;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Derives rates from the replicated totals of queues, by comparing them with those that an earlier
 * request has read. Other queues therefore cost nothing. Thread-safe.
 */
final class QueueRates {
  private static final Duration SPAN_MIN = Duration.ofSeconds(1);
  private static final long SPAN_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long SPAN_NANOS_MAX = TimeUnit.SECONDS.toNanos(90);
  private static final List<String> NAMES = List.of("publish", "deliver_get", "ack");

  private record Sample(long nanos, List<Long> totals) {
    static Sample of(long nanos, QueueSummary queue) {
      return new Sample(
          nanos,
          List.of(
              queue.getEndOffsetSum(),
              queue.getFigures().getDeliveredTotal(),
              queue.getFigures().getAckedTotal()));
    }
  }

  /** A queue with its totals and their rates per second, which are empty if they are unknown. */
  record Measured(QueueSummary summary, List<Long> totals, List<Double> rates) {}

  /**
   * By queue id: at most two, the older one first. Queues are in the order of their last samples.
   */
  private final SequencedMap<Long, List<Sample>> samples = new LinkedHashMap<>();

  List<Measured> measure(ManagementCall call, List<DeclaredQueue> queues) {
    return measure(call, () -> call.visible().summaries(queues));
  }

  /** Reads the queues, and does so again after a second if one has no earlier sample. */
  List<Measured> measure(ManagementCall call, Supplier<List<QueueSummary>> queues) {
    if (!new ManagementQuery(call.request()).wantsRates()) {
      return queues.get().stream().map(QueueRates::unknown).toList();
    }
    List<Measured> first = add(queues.get(), System.nanoTime());
    if (first.stream().allMatch(each -> each.summary.getIncomplete() || !each.rates.isEmpty())) {
      return first;
    }
    call.request()
        .await(
            new CompletableFuture<Boolean>()
                .completeOnTimeout(true, SPAN_MIN.toMillis(), TimeUnit.MILLISECONDS));
    return add(queues.get(), System.nanoTime());
  }

  /** Adds the sums of the queues that have rates as {@code message_stats}. */
  static void putStats(ObjectNode json, List<Measured> queues) {
    for (Measured queue : queues) {
      for (int i = 0; i < queue.rates.size(); i++) {
        String name = NAMES.get(i);
        ObjectNode stats = json.withObjectProperty("message_stats");
        stats.put(name, stats.path(name).asLong() + queue.totals.get(i));
        ObjectNode details = stats.withObjectProperty(name + "_details");
        details.put(
            "rate", Math.rint((details.path("rate").asDouble() + queue.rates.get(i)) * 100) / 100);
      }
    }
  }

  synchronized List<Measured> add(List<QueueSummary> queues, long nanos) {
    while (!samples.isEmpty()
        && nanos - samples.firstEntry().getValue().getLast().nanos > SPAN_NANOS_MAX) {
      samples.pollFirstEntry();
    }
    return queues.stream()
        .map(queue ->
            queue.getIncomplete() ? unknown(queue) : compare(queue, Sample.of(nanos, queue)))
        .toList();
  }

  private Measured compare(QueueSummary queue, Sample now) {
    long id = queue.getQueue().getQueueId();
    List<Sample> kept = samples.getOrDefault(id, List.of(now));
    if (now.nanos - kept.getLast().nanos >= SPAN_NANOS) {
      kept = List.of(kept.getLast(), now);
      samples.remove(id);
    }
    samples.put(id, kept);
    Sample before = kept.getFirst();
    long span = now.nanos - before.nanos;
    return span < SPAN_MIN.toNanos()
        ? unknown(queue)
        : new Measured(
            queue,
            now.totals,
            IntStream.range(0, NAMES.size())
                .mapToObj(i -> Math.max(0, now.totals.get(i) - before.totals.get(i)) * 1e9 / span)
                .toList());
  }

  private static Measured unknown(QueueSummary queue) {
    return new Measured(queue, List.of(), List.of());
  }
}
