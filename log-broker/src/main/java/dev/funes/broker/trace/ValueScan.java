package dev.funes.broker.trace;

import dev.funes.broker.BrokerConnection;
import dev.funes.broker.BrokerException;
import dev.funes.broker.Isolation;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.RecordSelector;
import dev.funes.record.LogRecord;
import dev.funes.replication.compaction.RemainingValues;
import dev.funes.security.Principal;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Reads the keys of a whole topic for the compactor, as the node itself. Thread-safe. */
final class ValueScan implements RemainingValues.Source {
  private static final Principal NODE =
      new Principal("compaction", Principal.Kind.NODE, Principal.NEVER, 0);
  private static final long STEP_BYTES_MAX = 4 << 20;
  private static final long STEP_MILLIS_MAX = 1_000;
  private static final int STEP_ATTEMPTS_MAX = 3;

  private final TraceSources sources;
  private final Supplier<BrokerConnection> connect;

  ValueScan(TraceSources sources, Supplier<BrokerConnection> connect) {
    this.sources = sources;
    this.connect = connect;
  }

  @Override
  public void scan(Topic topic, Consumer<byte[]> keys, IntConsumer pace) throws IOException {
    Predicate<LogRecord> visitor =
        record -> {
          byte[] key = record.key();
          if (key != null && record.value() != null) {
            keys.accept(key);
          }
          return true;
        };
    try (BrokerConnection connection = connect.get()) {
      RequestContext context = RequestContext.ofClient(NODE, connection);
      Supplier<TraceCall> calls =
          () -> new TraceCall(sources, context, bytes -> pace.accept((int) bytes));
      for (int partition = 0; partition < topic.partitionCount(); partition++) {
        read(calls, topic, partition, visitor);
      }
    } catch (BrokerException e) {
      throw new IOException("cannot read the topic's other partitions: " + e.error().message(), e);
    }
  }

  /** Includes open transactions, which may still commit. */
  private static void read(
      Supplier<TraceCall> calls, Topic topic, int partition, Predicate<LogRecord> visitor) {
    var end = OffsetQuery.latest(topic.name(), partition).with(Isolation.READ_UNCOMMITTED);
    Span rest = new Span(partition, 0, calls.get().lookUp(List.of(end)).getFirst().offset());
    int failures = 0;
    while (rest.length() > 0) {
      TraceCall call = calls.get();
      var reader =
          new SpanReader(
              rest, STEP_BYTES_MAX, () -> call.elapsedMillis() < STEP_MILLIS_MAX, visitor);
      try {
        rest =
            call.read(
                    topic, Isolation.READ_UNCOMMITTED, RecordSelector.getDefaultInstance(), reader)
                .rest();
        failures = 0;
      } catch (BrokerException e) {
        if (++failures == STEP_ATTEMPTS_MAX) {
          throw e;
        }
      }
    }
  }
}
