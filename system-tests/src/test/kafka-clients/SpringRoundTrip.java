import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.KafkaTemplate;

/** The round trip of KafkaClientsTest as a Spring application that is started twice. */
@EnableKafka
@Configuration(proxyBeanMethods = false)
public class SpringRoundTrip {
  private static final int RECORDS_PER_ROUND = 50;

  private static String servers;
  private static String name;

  private final Semaphore received = new Semaphore(0);

  public static void main(String[] args) throws InterruptedException {
    servers = args[0];
    name = args[1];
    System.setProperty("name", name);
    runApplication(0);
    runApplication(RECORDS_PER_ROUND);
  }

  private static void runApplication(int first) throws InterruptedException {
    var producers =
        new DefaultKafkaProducerFactory<>(
            Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer());
    try (var context = new AnnotationConfigApplicationContext(SpringRoundTrip.class)) {
      var template = new KafkaTemplate<>(producers);
      IntStream.range(first, first + RECORDS_PER_ROUND)
          .mapToObj(i -> template.send(name, "key-" + i, "value-" + i))
          .toList()
          .forEach(CompletableFuture::join);
      context.getBean(SpringRoundTrip.class).received.acquire(RECORDS_PER_ROUND);
    } finally {
      producers.destroy();
    }
  }

  @KafkaListener(topics = "${name}", groupId = "${name}")
  public void print(ConsumerRecord<String, String> record) {
    System.out.printf(
        "%d %d %s %s%n", record.partition(), record.offset(), record.key(), record.value());
    received.release();
  }

  @Bean
  KafkaAdmin admin() {
    KafkaAdmin admin = new KafkaAdmin(Map.of("bootstrap.servers", servers));
    admin.setFatalIfBrokerNotAvailable(true);
    return admin;
  }

  @Bean
  NewTopic topic() {
    return TopicBuilder.name(name).partitions(3).build();
  }

  @Bean
  ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
    var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
    factory.setConsumerFactory(
        new DefaultKafkaConsumerFactory<>(
            Map.of("bootstrap.servers", servers, "auto.offset.reset", "earliest"),
            new StringDeserializer(),
            new StringDeserializer()));
    return factory;
  }
}
