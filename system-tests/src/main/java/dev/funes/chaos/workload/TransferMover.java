package dev.funes.chaos.workload;

import dev.funes.chaos.history.TransferOp;
import dev.funes.client.ClientConfig;
import dev.funes.client.ProducerRecord;
import dev.funes.client.QueueConsumer;
import dev.funes.client.QueueRecord;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionalProducer;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * Moves a few messages in each transaction, and rolls some back. It does nothing to avoid
 * duplicates.
 */
record TransferMover(WorkloadContext shared, NodeRotation nodes, int number) {
  static final Duration POLL = Duration.ofMillis(200);
  private static final Duration TRANSACTION_TIMEOUT = Duration.ofSeconds(10);
  private static final int MESSAGES_MAX = 8;
  private static final int ROLLBACK_EVERY = 16;

  void moveWithJms(BooleanSupplier stopped) {
    // The timeout outlasts the leases of a node that is cut off, so it still tries to commit.
    String uri =
        "amqp://%s?jms.prefetchPolicy.all=%d&jms.requestTimeout=30000&jms.sendTimeout=30000&jms.closeTimeout=%d&jms.connectTimeout=%<d&transport.connectTimeout=%<d&amqp.idleTimeout=10000&jms.receiveLocalOnly=true&jms.receiveNoWaitLocalOnly=true"
            .formatted(nodes.next(), MESSAGES_MAX, NodeRotation.TIMEOUT_MILLIS);
    try (JMSContext context =
        new JmsConnectionFactory(uri).createContext(JMSContext.SESSION_TRANSACTED)) {
      JMSConsumer source = context.createConsumer(context.createQueue(TransferOp.SOURCE));
      for (int round = 1; !stopped.getAsBoolean(); round++) {
        Message message = source.receive(POLL.toMillis());
        for (int count = 1; message != null; count++) {
          context
              .createProducer()
              .send(context.createQueue(TransferOp.COPIES), message)
              .send(context.createQueue(TransferOp.MIDDLE), message);
          message = count < MESSAGES_MAX ? source.receiveNoWait() : null;
        }
        if (round % ROLLBACK_EVERY == 0) {
          context.rollback();
        } else {
          context.commit();
        }
      }
    }
  }

  void moveNatively(BooleanSupplier stopped) {
    ClientConfig config = shared.extraClient().build();
    try (var producer =
            TransactionalProducer.open(config, "chaos-transfer-" + number, TRANSACTION_TIMEOUT);
        QueueConsumer source = QueueConsumer.open(config, TransferOp.MIDDLE)) {
      for (int round = 1; !stopped.getAsBoolean(); round++) {
        try (Transaction transaction = producer.begin()) {
          for (QueueRecord record : source.poll(MESSAGES_MAX, POLL)) {
            var _ =
                transaction.send(
                    ProducerRecord.of(TransferOp.RESULTS, record.key(), record.value()));
            transaction.ack(record);
          }
          if (round % ROLLBACK_EVERY != 0) {
            transaction.commit();
          }
        }
      }
    }
  }
}
