package dev.funes.broker.schema;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.SchemaCheck;
import dev.funes.broker.routing.ReadBarriers;
import dev.funes.broker.routing.Routing;
import dev.funes.cluster.Topic;
import dev.funes.record.EncodedPart;
import dev.funes.record.RecordBatch;
import dev.funes.record.SchemaHeader;
import dev.funes.replication.node.Replica;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Validates the values of topics that have a schema. Thread-safe. */
public final class TopicValues implements SchemaCheck {

  private static final int BATCH_SECONDS_MAX = 10;
  private static final int FORMATS_MAX = 10_000;

  private final Replica replica;
  private final ReadBarriers barriers;
  private final SubjectQueues queues;
  private final ParsedSchemas schemas = new ParsedSchemas();
  private final Map<String, TopicFormat> formats = new ConcurrentHashMap<>();

  private final Counter accepted;
  private final Counter rejected;

  /** The pool, which has this many threads, runs all validation. */
  public TopicValues(Routing routing, MeterRegistry meters, Executor pool, int threads) {
    this.replica = routing.replica();
    this.barriers = routing.barriers();
    this.queues = new SubjectQueues(pool, threads);
    this.accepted =
        Counter.builder("schema.records.accepted")
            .description("Records that matched the schema of their topic on this leader")
            .register(meters);
    this.rejected =
        Counter.builder("schema.rejections")
            .description("Batches and messages that did not match the schema of their topic")
            .register(meters);
    Gauge.builder("schema.ids", () -> registry().root().getLastId())
        .description("The highest schema id that was assigned, imported or skipped")
        .register(meters);
    // A format holds its catalog, which would otherwise stay in memory while its topic is idle.
    replica.metadata().groupState().addCatalogListener(_ -> formats.clear());
  }

  @Override
  public CompletableFuture<Optional<BrokerError>> batch(Topic topic, ByteBuffer batch) {
    RecordBatch records = RecordBatch.at(batch.duplicate(), batch.position());
    return confirmed(topic, current -> firstInvalid(current, records));
  }

  @Override
  public CompletableFuture<Void> message(Topic topic, @Nullable EncodedPart value) {
    return confirmed(
            topic,
            current ->
                problem(format(current), value)
                    .map(why ->
                        BrokerErrors.of(
                                ErrorCode.INVALID_RECORD,
                                "the message does not match the schema of its destination: " + why)
                            .withField("message")))
        .thenAccept(error -> {
          if (error.isPresent()) {
            throw new BrokerException(error.get());
          }
        });
  }

  ParsedSchemas schemas() {
    return schemas;
  }

  /** This node may lack the newest version, or the removal of the topic's schema. */
  private CompletableFuture<Optional<BrokerError>> confirmed(
      Topic topic, Function<Topic, Optional<BrokerError>> check) {
    long version = registry().version();
    Executor executor = queues.of(Objects.requireNonNullElse(topic.schemaSubject(), ""));
    return CompletableFuture.supplyAsync(() -> check.apply(topic), executor)
        .thenCompose(error ->
            error.isEmpty()
                ? CompletableFuture.completedFuture(error)
                : barriers
                    .sharedView()
                    .thenApplyAsync(
                        view -> {
                          Topic current =
                              Objects.requireNonNullElse(view.topic(topic.topicId()), topic);
                          if (current.schemaSubject() == null) {
                            return Optional.empty();
                          }
                          boolean same = current.equals(topic) && registry().version() == version;
                          Optional<BrokerError> confirmed = same ? error : check.apply(current);
                          confirmed.ifPresent(_ -> rejected.increment());
                          return confirmed;
                        },
                        executor));
  }

  private Optional<BrokerError> firstInvalid(Topic topic, RecordBatch batch) {
    TopicFormat format = format(topic);
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(BATCH_SECONDS_MAX);
    List<BrokerError> errors = new ArrayList<>(1);
    batch.forEachWhile(
        RecordBatch.UNCOMPRESSED_BYTES_MAX,
        record -> {
          long index = record.offset() - batch.baseOffset();
          if (System.nanoTime() - deadlineNanos > 0) {
            String message =
                "validating the batch took more than %d s; send smaller batches"
                    .formatted(BATCH_SECONDS_MAX);
            errors.add(
                BrokerErrors.overLimit(
                    ErrorCode.LIMIT_EXCEEDED, BATCH_FIELD, message, BATCH_SECONDS_MAX));
          } else {
            problem(format, SchemaHeader.VALUE.part(record))
                .ifPresent(why -> errors.add(invalid(topic, index, why)));
          }
          return errors.isEmpty();
        });
    if (errors.isEmpty()) {
      accepted.increment(batch.recordCount());
    }
    return errors.stream().findFirst();
  }

  private static BrokerError invalid(Topic topic, long index, String why) {
    String message =
        "record %d of the batch does not match subject %s of topic %s: %s"
            .formatted(index, topic.schemaSubject(), topic.name(), why);
    return BrokerErrors.of(ErrorCode.INVALID_RECORD, message).withField("records[" + index + "]");
  }

  private static Optional<String> problem(TopicFormat format, @Nullable EncodedPart value) {
    try {
      if (value != null) {
        format.validate(value);
      }
      return Optional.empty();
    } catch (MismatchException e) {
      return Optional.of(e.getMessage());
    }
  }

  TopicFormat format(Topic topic) {
    RegistrySnapshot registry = registry();
    TopicFormat format = formats.get(topic.name());
    if (format == null || !format.isFor(topic, registry.catalog())) {
      if (formats.size() >= FORMATS_MAX) {
        formats.clear();
      }
      format = new TopicFormat(topic, registry, schemas);
      formats.put(topic.name(), format);
    }
    return format;
  }

  RegistrySnapshot registry() {
    return new RegistrySnapshot(replica.metadata().catalog());
  }
}
