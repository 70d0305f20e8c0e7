import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

void main(String[] args) throws Exception {
  long amount = Long.parseLong(args[1]);
  Map<String, Object> config = Map.of("bootstrap.servers", "127.0.0.1:9092");
  try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
    producer.send(new ProducerRecord<>("ledger", args[0], Long.toString(amount))).get();
  }
}
