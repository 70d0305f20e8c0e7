import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;

void main(String[] args) throws Exception {
  var config = new Properties();
  config.put("bootstrap.servers", "127.0.0.1:9092");
  config.put("transactional.id", "invoicing");
  config.put("group.id", "invoicing");
  config.put("enable.auto.commit", false);
  config.put("auto.offset.reset", "earliest");
  config.put("isolation.level", "read_committed");
  var text = Serdes.String();
  try (var producer = new KafkaProducer<>(config, text.serializer(), text.serializer());
      var consumer = new KafkaConsumer<>(config, text.deserializer(), text.deserializer())) {
    producer.initTransactions();
    consumer.assign(
        consumer.partitionsFor("sales").stream()
            .map(info -> new TopicPartition("sales", info.partition()))
            .toList());
    while (true) {
      for (var sale : consumer.poll(Duration.ofSeconds(1))) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("invoices", "invoice for " + sale.value())).get();
        if (List.of(args).contains(sale.value())) {
          IO.println("crashing");
          Runtime.getRuntime().halt(1);
        }
        var partition = new TopicPartition("sales", sale.partition());
        var offsets = Map.of(partition, new OffsetAndMetadata(sale.offset() + 1));
        producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
        producer.commitTransaction();
        IO.println("invoiced " + sale.value());
      }
    }
  }
}
