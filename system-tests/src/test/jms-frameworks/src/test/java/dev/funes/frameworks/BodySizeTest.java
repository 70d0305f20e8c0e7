package dev.funes.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.connection.JmsTransactionManager;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** Bodies around the sizes at which an encoding changes, or a frame or buffer is full. */
final class BodySizeTest {
  @AutoClose("destroy")
  private final CachingConnectionFactory factory =
      new CachingConnectionFactory(Broker.connectionFactory());

  private final JmsTemplate jms = new JmsTemplate(factory);
  private final TransactionTemplate transaction =
      new TransactionTemplate(new JmsTransactionManager(factory));
  private final String queue = Broker.unusedName();

  static IntStream boundaries() {
    return IntStream.concat(
        IntStream.of(0, 256),
        IntStream.of(16, 32, 64, 128, 256, 512, 1024, 2048, 4096).map(kib -> kib * 1024));
  }

  @BeforeEach
  void limitWaiting() {
    jms.setReceiveTimeout(Broker.PATIENCE_MILLIS);
  }

  @ParameterizedTest
  @MethodSource("boundaries")
  void bodiesArriveUnchanged(int boundary) {
    sizesAround(boundary).forEach(size -> jms.convertAndSend(queue, body(size)));

    assertArrival(queue, boundary);
  }

  @ParameterizedTest
  @MethodSource("boundaries")
  void transactionsSendAndForwardBodiesUnchanged(int boundary) {
    String output = Broker.unusedName();

    transaction.executeWithoutResult(
        _ -> sizesAround(boundary).forEach(size -> jms.convertAndSend(queue, body(size))));
    sizesAround(boundary).forEach(_ -> forwardInTransaction(output));

    assertArrival(output, boundary);
  }

  private void forwardInTransaction(String output) {
    transaction.executeWithoutResult(_ -> jms.convertAndSend(output, jms.receiveAndConvert(queue)));
  }

  private void assertArrival(String destination, int boundary) {
    for (int size : sizesAround(boundary).toArray()) {
      assertThat((byte[]) jms.receiveAndConvert(destination))
          .as("%d bytes", size)
          .isEqualTo(body(size));
    }
  }

  /** With its headers, a message reaches the boundary a few hundred bytes before its body does. */
  private static IntStream sizesAround(int boundary) {
    return IntStream.of(-1024, -512, -256, -128, -1, 0, 1, 128)
        .map(distance -> boundary + distance)
        .filter(size -> size >= 0);
  }

  private static byte[] body(int size) {
    byte[] body = new byte[size];
    new Random(size).nextBytes(body);
    return body;
  }
}
