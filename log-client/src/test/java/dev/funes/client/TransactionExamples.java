package dev.funes.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** The examples of docs/guide/transactions.md, compiled. */
@SuppressWarnings("FutureReturnValueIgnored") // commit() reports failed sends
final class TransactionExamples {
  private TransactionExamples() {}

  static void write(ClientConfig config) {
    byte[] anna = "anna".getBytes(UTF_8);
    byte[] bert = "bert".getBytes(UTF_8);
    byte[] amount = "10".getBytes(UTF_8);
    try (TransactionalProducer producer = TransactionalProducer.open(config, "transfers-1");
        Transaction transaction = producer.begin()) {
      transaction.send(ProducerRecord.of("debits", anna, amount));
      transaction.send(ProducerRecord.of("credits", bert, amount));
      transaction.commit(); // both records or neither
    }
  }

  static void pipeline(ClientConfig config) {
    try (Pipeline pipeline = Pipeline.builder(config, "pricing", "pricing-1").open()) {
      pipeline.run(
          Subscription.to("orders"),
          order -> List.of(ProducerRecord.of("prices", order.record().key(), price(order))));
    }
  }

  static void loop(ClientConfig config) {
    GroupOptions manual = GroupOptions.builder().delivery(Delivery.MANUAL).build();
    try (TransactionalProducer producer = TransactionalProducer.open(config, "pricing-1");
        Consumer consumer = Consumer.open(config, "pricing", manual)) {
      consumer.subscribe(Subscription.to("orders"));
      while (!Thread.currentThread().isInterrupted()) {
        List<ConsumedRecord> orders = consumer.poll(Duration.ofSeconds(1));
        if (orders.isEmpty()) {
          continue;
        }
        try (Transaction transaction = producer.begin()) {
          for (ConsumedRecord order : orders) {
            transaction.send(ProducerRecord.of("prices", order.record().key(), price(order)));
          }
          transaction.addOffsets(consumer);
          transaction.commit();
        } catch (TransactionAbortedException e) {
          if (!e.isRetriable()) {
            throw e;
          }
          consumer.seekToCommitted(); // read the same orders again
        }
      }
    }
  }

  private static byte[] price(ConsumedRecord order) {
    byte[] value = Objects.requireNonNullElse(order.record().value(), new byte[0]);
    return new String(value, UTF_8).toUpperCase(Locale.ROOT).getBytes(UTF_8);
  }

  static void queue(ClientConfig config) {

    try (TransactionalProducer producer = TransactionalProducer.open(config, "pricing-1");
        QueueConsumer orders = QueueConsumer.open(config, "orders");
        Transaction transaction = producer.begin()) {
      for (QueueRecord order : orders.poll(Duration.ofSeconds(1))) {
        transaction.send(ProducerRecord.of("prices", order.key(), order.value()));
        transaction.ack(order);
      }
      transaction.commit();
    }
  }
}
