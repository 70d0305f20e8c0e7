package com.example.containers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.rabbitmq.client.ConnectionFactory;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

class OrdersTest {
  @Test
  void aRabbitMqClientReceivesWhatAKafkaClientHasSent() throws Exception {
    try (var funes = new FunesContainer("funes:local")) {
      funes.start();
      var rabbit = new ConnectionFactory();
      rabbit.setUri("amqp://" + funes.address(5672));
      Map<String, Object> kafka = Map.of("bootstrap.servers", funes.address(9092));

      try (var connection = rabbit.newConnection();
          var producer =
              new KafkaProducer<>(kafka, new StringSerializer(), new StringSerializer())) {
        var channel = connection.createChannel();
        channel.queueDeclare("orders", true, false, false, null);
        producer.send(new ProducerRecord<>("orders", "two teas")).get();

        assertEquals("two teas", new String(channel.basicGet("orders", true).getBody(), UTF_8));
      }
    }
  }
}
