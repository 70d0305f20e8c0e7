package dev.funes.http.records;

import dev.funes.broker.TraceContext;
import dev.funes.broker.TraceHeaders;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.WebRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Copies the trace context of a request to its records, if they stay within the size limits. */
final class TracedBatches {
  /** Keeps a batch clear of the size at which it is split, also after an exchange has marked it. */
  private static final int BATCH_BYTES_MAX = 3 << 20;

  private TracedBatches() {}

  static PartitionBatches of(
      WebRequest request,
      List<NewRecord> records,
      Function<List<NewRecord>, PartitionBatches> build) {
    return context(request)
        .flatMap(context ->
            fitting(records.stream().map(each -> each.withTrace(context)).toList(), build))
        .orElseGet(() -> build.apply(records));
  }

  private static Optional<PartitionBatches> fitting(
      List<NewRecord> records, Function<List<NewRecord>, PartitionBatches> build) {
    try {
      return Optional.of(build.apply(records))
          .filter(built ->
              built.batches().values().stream()
                  .allMatch(batch -> batch.remaining() <= BATCH_BYTES_MAX));
    } catch (HttpProblem tooLarge) {
      return Optional.empty();
    }
  }

  private static Optional<TraceContext> context(WebRequest request) {
    List<String> parents = values(request, TraceHeaders.PARENT);
    return parents.size() == 1
        ? TraceContext.ofW3c(
            parents.getFirst(), String.join(",", values(request, TraceHeaders.STATE)))
        : Optional.empty();
  }

  private static List<String> values(WebRequest request, String name) {
    return request.headers().stream()
        .filter(each -> each.getKey().equalsIgnoreCase(name))
        .map(Map.Entry::getValue)
        .toList();
  }
}
