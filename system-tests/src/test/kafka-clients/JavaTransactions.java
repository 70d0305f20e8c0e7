import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The transactions of KafkaClientsTest with kafka-clients 2.8 or newer. */
record JavaTransactions(
    String name, KafkaProducer<String, String> producer, KafkaConsumer<String, String> consumer) {
  private static final int PARTITIONS = 3;
  private static final int COMPACTED_RECORDS = 2;

  public static void main(String[] args) throws Exception {
    Map<String, Object> writing = Map.of("bootstrap.servers", args[0], "transactional.id", args[1]);
    Map<String, Object> reading =
        Map.of(
            "bootstrap.servers",
            args[0],
            "isolation.level",
            "read_committed",
            "auto.offset.reset",
            "earliest",
            "fetch.max.wait.ms",
            50);
    try (var producer =
            new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer());
        var consumer =
            new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer())) {
      new JavaTransactions(args[1], producer, consumer).run(Path.of(args[2]));
    }
  }

  private void run(Path pause) throws Exception {
    producer.initTransactions();
    write("first", 1);
    Files.createFile(pause);
    while (Files.exists(pause)) {
      Thread.sleep(20);
    }
    producer.commitTransaction();
    write("second", 2);
    producer.commitTransaction();
    write("aborted", 3);
    producer.abortTransaction();

    String compacted = name + "-compacted";
    List<TopicPartition> partitions = new ArrayList<>(List.of(new TopicPartition(compacted, 0)));
    for (int i = 0; i < PARTITIONS; i++) {
      partitions.add(new TopicPartition(name, i));
    }
    consumer.assign(partitions);
    print(2 * PARTITIONS + COMPACTED_RECORDS);
    producer.beginTransaction();
    producer.send(new ProducerRecord<>(compacted, "last", "last"));
    for (int i = 0; i < PARTITIONS; i++) {
      producer.send(new ProducerRecord<>(name, i, "key", "last"));
    }
    producer.commitTransaction();
    print(PARTITIONS + 1);
  }

  private void write(String value, long offset) {
    producer.beginTransaction();
    for (int i = 0; i < PARTITIONS; i++) {
      producer.send(new ProducerRecord<>(name, i, "key", value));
    }
    producer.sendOffsetsToTransaction(
        Map.of(new TopicPartition(name, 0), new OffsetAndMetadata(offset)),
        new ConsumerGroupMetadata(name));
    producer.flush();
  }

  private void print(int records) {
    for (int count = 0; count < records; ) {
      for (var record : consumer.poll(Duration.ofSeconds(1))) {
        System.out.printf(
            "%s %d %d %s%n", record.topic(), record.partition(), record.offset(), record.value());
        count++;
      }
    }
  }
}
