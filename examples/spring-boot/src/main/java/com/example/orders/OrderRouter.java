package com.example.orders;

import java.nio.charset.StandardCharsets;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.stereotype.Component;
import software.amazon.awssdk.services.sns.SnsClient;

/** Forwards each order from Kafka to shipping (AMQP), billing (SNS) and a dashboard (MQTT). */
@Component
class OrderRouter {
  private static final String INVOICES = "arn:aws:sns:us-east-1:000000000000:invoices";

  private final RabbitTemplate rabbit;
  private final SnsClient sns;
  private final MqttClient mqtt;

  OrderRouter(RabbitTemplate rabbit, SnsClient sns, MqttClient mqtt) {
    this.rabbit = rabbit;
    this.sns = sns;
    this.mqtt = mqtt;
  }

  @KafkaListener(topics = "orders", groupId = "router")
  void route(String order) throws MqttException {
    rabbit.convertAndSend("shipping", order);
    sns.publish(request -> request.topicArn(INVOICES).message(order));
    mqtt.publish("dashboard/orders", order.getBytes(StandardCharsets.UTF_8), 1, false);
  }
}
