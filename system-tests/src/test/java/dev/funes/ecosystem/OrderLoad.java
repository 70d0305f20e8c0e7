package dev.funes.ecosystem;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Writes Avro records on its own thread, in transactions that it commits and aborts in turn. The
 * last one is aborted, so each partition ends with a gap.
 */
final class OrderLoad implements AutoCloseable {
  static final String TOPIC = "orders";
  static final int PARTITIONS = 3;

  private static final int RECORDS_PER_TRANSACTION = 90;
  private static final long PAUSE_MILLIS = 30;

  private final KafkaProducer<String, byte[]> producer;
  private final RegistryAvro registry;
  private final FutureTask<List<Order>> task = new FutureTask<>(this::run);
  private volatile int schemaId;
  private volatile boolean stopped;
  private long number;

  /** A record with its value as JSON. */
  record Order(int partition, long offset, long timestamp, String value) {}

  OrderLoad(KafkaAccess cluster, URI registry, int schemaId) {
    this.producer = cluster.producer(Map.of("transactional.id", "shop"), new ByteArraySerializer());
    this.registry = new RegistryAvro(registry);
    this.schemaId = schemaId;
    Thread.ofPlatform().daemon().name("order-load").start(task);
  }

  void useSchema(int id) {
    schemaId = id;
  }

  /** Returns the committed records, of which there is at least one transaction. */
  List<Order> finish() throws ExecutionException, InterruptedException {
    stopped = true;
    return task.get();
  }

  private List<Order> run() throws Exception {
    List<Order> committed = new ArrayList<>();
    producer.initTransactions();
    do {
      committed.addAll(beginAndSend());
      producer.commitTransaction();
      var _ = beginAndSend();
      producer.abortTransaction();
      Thread.sleep(PAUSE_MILLIS);
    } while (!stopped);
    return committed;
  }

  private List<Order> beginAndSend() throws Exception {
    int id = schemaId;
    List<GenericRecord> values = new ArrayList<>();
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    producer.beginTransaction();
    for (int i = 0; i < RECORDS_PER_TRANSACTION; i++) {
      values.add(new GenericRecordBuilder(registry.schema(id)).set("number", number++).build());
      byte[] bytes = RegistryAvro.serialize(id, values.getLast());
      sent.add(producer.send(new ProducerRecord<>(TOPIC, i % PARTITIONS, "customer-" + i, bytes)));
    }
    List<Order> orders = new ArrayList<>();
    for (int i = 0; i < sent.size(); i++) {
      RecordMetadata stored = sent.get(i).get();
      orders.add(
          new Order(
              stored.partition(), stored.offset(), stored.timestamp(), values.get(i).toString()));
    }
    return orders;
  }

  @Override
  public void close() {
    task.cancel(true);
    producer.close(Duration.ZERO);
  }
}
