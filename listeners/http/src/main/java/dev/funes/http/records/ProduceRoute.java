package dev.funes.http.records;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.funes.broker.AppendResult;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ListenerContext;
import dev.funes.cluster.DeduplicationWindow;
import dev.funes.cluster.Topic;
import dev.funes.http.web.ApiJson;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.DuplicateRecord;
import dev.funes.security.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Validates the records of a request, writes them, and reports where they are. Thread-safe. */
final class ProduceRoute implements HttpRoute.Handler {
  private record Produced(String topic, List<Written> records) {}

  private record Written(
      int partition,
      long offset,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long timestamp,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean duplicate) {}

  private enum Outcome {
    WRITTEN,
    REJECTED,
    UNKNOWN
  }

  /** What became of one record of a request that was written in part. */
  private record Fate(
      int partition, Outcome outcome, @Nullable Long offset, @Nullable String code) {}

  private final ListenerContext node;

  ProduceRoute(ListenerContext node) {
    this.node = node;
  }

  @Override
  public WebResponse handle(WebRequest request) {
    NewRecord defaults = NewRecord.ofQuery(request, node.clock().millis());
    TopicAccess topic = TopicAccess.require(node.broker(), request, Operation.WRITE);

    DeduplicationWindow window = IdempotencyKeys.window(topic);
    List<NewRecord> records =
        IdempotencyKeys.apply(
            request,
            new RecordValueEncoder(topic, defaults).apply(RecordBodies.records(request, defaults)));
    topic =
        topic.withPartition(
            records.stream()
                .mapToInt(record -> Objects.requireNonNullElse(record.partition(), 0))
                .max()
                .orElse(0));
    Topic target = topic.topic();
    int keyless = ThreadLocalRandom.current().nextInt(target.partitionCount());
    PartitionBatches batches =
        TracedBatches.of(
            request,
            records,
            some -> PartitionBatches.of(some, target, window, keyless, node.broker().limits()));
    if (batches.batches().size() > 1) {
      SchemaErrors.check(topic, records);
    }
    SortedMap<Integer, AppendResult> results =
        SchemaErrors.locate(
            request, batches.partitions(), RequestAppends.write(topic, batches.batches()));
    return response(topic.name(), records, batches.partitions(), results);
  }

  /**
   * Reports the results of the batches.
   *
   * @param partitions the partition of each record
   */
  static WebResponse.Full response(
      String topic,
      List<NewRecord> records,
      List<Integer> partitions,
      SortedMap<Integer, AppendResult> results) {
    List<Written> written = new ArrayList<>();
    List<Fate> fates = new ArrayList<>();
    List<BrokerError> errors = new ArrayList<>();
    Map<Integer, Integer> counts = new HashMap<>();
    for (int i = 0; i < records.size(); i++) {
      int partition = partitions.get(i);
      switch (Objects.requireNonNull(results.get(partition))) {
        case AppendResult.Appended appended -> {
          int index = counts.merge(partition, 1, Integer::sum) - 1;
          long offset = appended.offsetAt(index);
          DuplicateRecord first = appended.duplicateAt(index);
          int stored = first == null ? partition : first.getPartition();
          long timestamp = appended.appendTimeMillis().orElse(records.get(i).timestampMillis());
          written.add(new Written(stored, offset, first == null ? timestamp : null, first != null));
          fates.add(new Fate(stored, Outcome.WRITTEN, offset, null));
        }
        case AppendResult.Failed(BrokerError error, var _) -> {
          boolean unknown = error.code().mayHaveAppended();
          errors.add(unknown ? 0 : errors.size(), error);
          fates.add(
              new Fate(
                  partition,
                  unknown ? Outcome.UNKNOWN : Outcome.REJECTED,
                  null,
                  error.code().name()));
        }
      }
    }
    if (errors.isEmpty()) {
      return WebResponse.json(new Produced(topic, written));
    }
    // An unknown outcome comes first, because every other error says that nothing was written.
    BrokerError first = errors.getFirst();
    if (written.isEmpty()) {
      throw new BrokerException(first);
    }
    return partial(written.size(), fates, first);
  }

  /** Uses a status that clients do not retry by themselves, because that would make duplicates. */
  private static WebResponse.Full partial(int written, List<Fate> fates, BrokerError cause) {
    String detail =
        "%d of %d records were written; %s".formatted(written, fates.size(), cause.message());
    HttpProblem problem = new HttpProblem(409, "PARTIALLY_WRITTEN", detail, "", 0);
    Map<String, Object> document = new LinkedHashMap<>(problem.document());
    document.put("records", fates);
    return new WebResponse.Full(
        problem.status(), problem.response().headers(), ApiJson.write(document));
  }
}
