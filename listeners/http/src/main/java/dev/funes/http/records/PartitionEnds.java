package dev.funes.http.records;

import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.broker.TransactionWait;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.WebRequest;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Where some partitions of a topic begin and end.
 *
 * @param logs from the log start offset to the stable offset, or when reading uncommitted to the
 *     end offset
 * @param written the end offset of each, from just before the stable offset was looked up
 */
record PartitionEnds(TopicAccess topic, List<OffsetSpan> logs, List<Long> written) {
  private static final Duration WAIT_MAX = Duration.ofSeconds(10);

  static PartitionEnds of(TopicAccess topic, List<Integer> partitions) {
    int count = partitions.size();
    // The start is looked up first, so that it cannot be above the end.
    List<OffsetResult.Found> first =
        topic.offsets(
            Stream.concat(
                    partitions.stream().map(each -> OffsetQuery.earliest(topic.name(), each)),
                    partitions.stream().map(each -> OffsetQuery.latest(topic.name(), each)))
                .toList());
    List<OffsetResult.Found> ends =
        topic.offsets(
            partitions.stream()
                .map(each -> OffsetQuery.end(topic.name(), each, topic.isolation()))
                .toList());
    topic.current(); // The offsets must not be those of a new topic with the same name.
    return new PartitionEnds(
        topic,
        IntStream.range(0, count)
            .mapToObj(
                i -> new OffsetSpan(partitions.get(i), first.get(i).offset(), ends.get(i).offset()))
            .toList(),
        first.subList(count, 2 * count).stream().map(OffsetResult.Found::offset).toList());
  }

  /** The number of offsets that lie in or behind an open transaction. */
  long hiddenOffsets() {
    return IntStream.range(0, logs.size())
        .mapToLong(i -> Math.max(0, written.get(i) - logs.get(i).high()))
        .sum();
  }

  /**
   * Waits for the transactions that hide offsets below a limit now, and returns the ends after
   * that.
   */
  PartitionEnds settled(long offsetLimit) {
    long started = System.nanoTime();
    List<Integer> partitions = logs.stream().map(OffsetSpan::partition).toList();
    PartitionEnds now = this;
    for (int i = 0; i < logs.size(); i++) {
      int index = i;
      long offset = Math.min(written.get(i), offsetLimit);
      if (now.logs.get(i).high() < offset) {
        now =
            TransactionWait.until(
                    offset,
                    () -> of(topic, partitions),
                    ends -> ends.logs.get(index).high(),
                    () -> System.nanoTime() - started < WAIT_MAX.toNanos())
                .orElseThrow(() -> stillOpen(openTransaction(partitions.get(index))));
      }
    }
    return now;
  }

  private String openTransaction(int partition) {
    WebRequest request = topic.request();
    return request.call(() ->
        TransactionWait.name(
            topic.broker().transactions(), request.context(), topic.name(), partition));
  }

  static HttpProblem stillOpen(String transaction) {
    return new HttpProblem(
            503,
            "OPEN_TRANSACTION",
            transaction
                + " has not ended, and hides the records that follow it; try again later, or abort it",
            "",
            0)
        .withHeader("Retry-After", "1");
  }

  static HttpProblem deleted(TopicAccess topic, int partition, long offset, long logStartOffset) {
    return new HttpProblem(
        410,
        "OFFSET_OUT_OF_RANGE",
        "the offsets %d to %d of partition %d were deleted before they were read; to continue without them, %s"
            .formatted(
                offset,
                logStartOffset - 1,
                partition,
                topic.request().query("group").isPresent()
                    ? "commit offset " + logStartOffset + " for the group"
                    : "read with from=start and no cursor"),
        "offset",
        0);
  }
}
