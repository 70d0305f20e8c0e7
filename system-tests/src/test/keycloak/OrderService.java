import java.io.FileReader;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.AuthorizationException;

/** Writes numbers to a topic and reads them back, until it is killed. Prints each outcome. */
public final class OrderService {
  public static void main(String[] args) throws Exception {
    var settings = new Properties();
    try (var file = new FileReader(args[0])) {
      settings.load(file);
    }
    try (var producer = new KafkaProducer<String, String>(settings);
        var consumer = new KafkaConsumer<String, String>(settings)) {
      consumer.subscribe(List.of("orders"));
      for (int number = 0; ; number++) {
        String value = Integer.toString(number);
        producer.send(
            new ProducerRecord<>("orders", value),
            (written, error) ->
                System.out.println(error == null ? "acked " + value : "failed " + value + " " + error));
        try {
          consumer.poll(Duration.ZERO).forEach(read -> System.out.println("received " + read.value()));
        } catch (AuthorizationException e) {
          System.out.println("denied " + e);
        }
        Thread.sleep(200);
      }
    }
  }
}
