import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

void main() {
  Map<String, Object> config =
      Map.of("bootstrap.servers", "127.0.0.1:9092", "isolation.level", "read_committed");
  var text = new StringDeserializer();
  var balances = new TreeMap<String, Long>();
  try (var consumer = new KafkaConsumer<>(config, text, text)) {
    var partitions =
        consumer.partitionsFor("ledger").stream()
            .map(info -> new TopicPartition("ledger", info.partition()))
            .toList();
    consumer.assign(partitions);
    consumer.seekToBeginning(partitions);
    var ends = consumer.endOffsets(partitions);
    while (partitions.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
      for (var record : consumer.poll(Duration.ofSeconds(1))) {
        balances.merge(record.key(), Long.parseLong(record.value()), Long::sum);
      }
    }
  }
  balances.forEach((account, balance) -> IO.println(account + " " + balance));
}
