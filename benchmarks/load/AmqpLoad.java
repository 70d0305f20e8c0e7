import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.MessageProperties;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * The client of {@code benchmarks/harness/amqp}. It prints one JSON object.
 *
 * <p>{@code run PORT WARM_UP_S SECONDS RATE}: one publisher sends persistent messages of 1 KiB with
 * confirms to a new quorum queue, and one consumer acknowledges each. A rate of 0 is unlimited.
 *
 * <p>{@code idle PORT CONNECTIONS SECONDS}: keeps connections open, each with a consumer.
 */
public final class AmqpLoad {
  private static final int BODY_BYTES = 1 << 10;
  private static final int UNCONFIRMED_MAX = 1_000;
  private static final int PREFETCH = 1_000;

  /** Keeps the publisher from building a backlog, so that the figure is a sustainable rate. */
  private static final int UNCONSUMED_MAX = 10_000;

  private static final int DRAIN_SECONDS_MAX = 60;

  private final String queue = "load-" + System.currentTimeMillis();
  private final Semaphore confirmWindow = new Semaphore(UNCONFIRMED_MAX);
  private final Semaphore consumeWindow = new Semaphore(UNCONSUMED_MAX);
  private final NavigableSet<Long> unconfirmed = new ConcurrentSkipListSet<>();
  private final AtomicLong nacks = new AtomicLong();
  private final long measuredFrom;
  private final long measuredUntil;
  private final long[] latencies;
  private int latencyCount;
  private long consumed;
  private long consumedWithWarmUp;

  private AmqpLoad(int warmUpSeconds, int seconds, int rate) {
    measuredFrom = System.nanoTime() + TimeUnit.SECONDS.toNanos(warmUpSeconds);
    measuredUntil = measuredFrom + TimeUnit.SECONDS.toNanos(seconds);
    latencies = new long[rate * seconds];
  }

  public static void main(String[] args) throws Exception {
    int[] numbers = Arrays.stream(args).skip(1).mapToInt(Integer::parseInt).toArray();
    ConnectionFactory factory = new ConnectionFactory();
    factory.setHost("127.0.0.1");
    factory.setPort(numbers[0]);
    factory.setAutomaticRecoveryEnabled(false);
    if (args[0].equals("idle")) {
      idle(factory, numbers[1], numbers[2]);
    } else {
      try (Connection publisher = factory.newConnection();
          Connection consumer = factory.newConnection()) {
        new AmqpLoad(numbers[1], numbers[2], numbers[3])
            .run(publisher.createChannel(), consumer.createChannel(), numbers[3]);
      }
    }
  }

  private void run(Channel publisher, Channel consumer, int rate) throws Exception {
    declare(publisher, queue);
    consumer.basicQos(PREFETCH);
    consumer.basicConsume(queue, false, (_, delivery) -> consume(consumer, delivery), _ -> {});
    publisher.confirmSelect();
    publisher.addConfirmListener(this::confirmed, (_, _) -> nacks.incrementAndGet());
    publish(publisher, rate);
    acquire(confirmWindow, UNCONFIRMED_MAX, "confirms");
    acquire(consumeWindow, UNCONSUMED_MAX, "deliveries");
    consumer.close();
    publisher.queueDelete(queue);
    Arrays.sort(latencies, 0, latencyCount);
    System.out.println(
        "{\"messages_per_s\": %s, \"p50_ms\": %s, \"p99_ms\": %s, \"messages_with_warm_up\": %s}"
            .formatted(
                consumed * 1e9 / (measuredUntil - measuredFrom),
                millisAt(0.5),
                millisAt(0.99),
                consumedWithWarmUp));
  }

  /** A message carries the time at which it was due, so that a stall counts for all it delays. */
  private void publish(Channel channel, int rate) throws IOException, InterruptedException {
    AMQP.BasicProperties persistent = MessageProperties.MINIMAL_PERSISTENT_BASIC;
    byte[] body = new byte[BODY_BYTES];
    new SplittableRandom(1).nextBytes(body);
    long start = System.nanoTime();
    for (long sent = 0; System.nanoTime() < measuredUntil; sent++) {
      long due = rate == 0 ? System.nanoTime() : start + sent * 1_000_000_000L / rate;
      for (long now = System.nanoTime(); now < due; now = System.nanoTime()) {
        LockSupport.parkNanos(due - now);
      }
      acquire(confirmWindow, 1, "confirms");
      acquire(consumeWindow, 1, "deliveries");
      ByteBuffer.wrap(body).putLong(due);
      unconfirmed.add(channel.getNextPublishSeqNo());
      channel.basicPublish("", queue, persistent, body);
    }
  }

  private void confirmed(long tag, boolean multiple) {
    NavigableSet<Long> done = unconfirmed.subSet(multiple ? 0 : tag, true, tag, true);
    int count = 0;
    while (done.pollFirst() != null) {
      count++;
    }
    confirmWindow.release(count);
  }

  private void consume(Channel channel, Delivery delivery) throws IOException {
    long now = System.nanoTime();
    long due = ByteBuffer.wrap(delivery.getBody()).getLong();
    consumed += now >= measuredFrom && now < measuredUntil ? 1 : 0;
    consumedWithWarmUp++;
    if (due >= measuredFrom && latencyCount < latencies.length) {
      latencies[latencyCount++] = now - due;
    }
    channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
    consumeWindow.release();
  }

  private void acquire(Semaphore window, int permits, String what) throws InterruptedException {
    if (nacks.get() > 0 || !window.tryAcquire(permits, DRAIN_SECONDS_MAX, TimeUnit.SECONDS)) {
      throw new IllegalStateException("%s are missing, after %s nacks".formatted(what, nacks));
    }
  }

  private double millisAt(double quantile) {
    return latencyCount == 0 ? 0 : latencies[(int) (quantile * (latencyCount - 1))] / 1e6;
  }

  private static void declare(Channel channel, String queue) throws IOException {
    channel.queueDeclare(queue, true, false, false, Map.of("x-queue-type", "quorum"));
  }

  private static void idle(ConnectionFactory factory, int count, int seconds) throws Exception {
    factory.setThreadFactory(Thread.ofVirtual().factory());
    factory.setRequestedHeartbeat(10);
    List<Connection> connections = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      connections.add(factory.newConnection());
      Channel channel = connections.getLast().createChannel();
      if (i == 0) {
        declare(channel, "idle");
      }
      channel.basicQos(1);
      channel.basicConsume("idle", false, (_, _) -> {}, _ -> {});
    }
    Thread.sleep(TimeUnit.SECONDS.toMillis(seconds));
    System.out.println("{\"open\": " + connections.stream().filter(Connection::isOpen).count() + "}");
    // The harness looks at the node's heap, and then closes standard input.
    System.in.readAllBytes();
  }
}
