import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import java.io.IOException;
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

/**
 * The client of {@code benchmarks/harness/many-queues}. It prints one JSON object.
 *
 * <p>The arguments are {@code run PORT LOAD WARM_UP_S SECONDS QUEUES BYTES}, with these loads:
 *
 * <ul>
 *   <li>{@code fan-out}: each message goes to all quorum queues, whose consumers acknowledge it.
 *   <li>{@code spread}: the same, but each message goes to one queue, in turn.
 *   <li>{@code get}: one client reads a quorum queue with {@code basic.get} and automatic acks.
 *   <li>{@code exclusive}, {@code auto-delete}: one client declares and binds such a queue, receives
 *       one message through it, and deletes it.
 * </ul>
 *
 * <p>The rate counts messages, and for {@code fan-out} those that have reached all queues.
 */
public final class ManyQueuesLoad {
  private static final int CONSUMER_CONNECTIONS = 10;
  private static final int PREFETCH = 100;
  private static final int UNCONFIRMED_MAX = 1_000;

  // These keep the publisher from building a backlog, so that the figure is a sustainable rate.
  private static final int UNCONSUMED_MAX = 10_000;
  private static final int UNCONSUMED_BYTES_MAX = 100 << 20;

  private static final int GETS_PER_FILL = 500;
  private static final int WAIT_SECONDS_MAX = 180;

  private final String name = "load-" + System.currentTimeMillis();
  private final ConnectionFactory factory = new ConnectionFactory();
  private final List<Connection> connections = new ArrayList<>();
  private final Semaphore confirmWindow = new Semaphore(UNCONFIRMED_MAX);
  private final NavigableSet<Long> unconfirmed = new ConcurrentSkipListSet<>();
  private final AtomicLong nacks = new AtomicLong();
  private final AtomicLong received = new AtomicLong();
  private final long warmUpNanos;
  private final long measuredNanos;
  private final byte[] body;

  private interface Step {
    void run() throws Exception;
  }

  private ManyQueuesLoad(int port, int warmUpSeconds, int seconds, int bytes) {
    factory.setHost("127.0.0.1");
    factory.setPort(port);
    factory.setAutomaticRecoveryEnabled(false);
    warmUpNanos = TimeUnit.SECONDS.toNanos(warmUpSeconds);
    measuredNanos = TimeUnit.SECONDS.toNanos(seconds);
    body = new byte[bytes];
    new SplittableRandom(1).nextBytes(body);
  }

  public static void main(String[] args) throws Exception {
    int[] numbers = Arrays.stream(args).skip(3).mapToInt(Integer::parseInt).toArray();
    var load = new ManyQueuesLoad(Integer.parseInt(args[1]), numbers[0], numbers[1], numbers[3]);
    try {
      load.run(args[2], numbers[2]);
    } finally {
      load.connections.forEach(Connection::abort);
    }
  }

  private void run(String load, int queues) throws Exception {
    Channel channel = connect().createChannel();
    channel.exchangeDeclare(name, "fanout", true);
    channel.confirmSelect();
    channel.addConfirmListener(this::confirmed, (_, _) -> nacks.incrementAndGet());
    double rate =
        switch (load) {
          case "fan-out" -> stream(channel, queues, queues) / queues;
          case "spread" -> stream(channel, queues, 1);
          case "get" -> get(channel);
          case "exclusive" -> measure(() -> useTemporaryQueue(channel, true));
          case "auto-delete" -> measure(() -> useTemporaryQueue(channel, false));
          default -> throw new IllegalArgumentException("unknown load " + load);
        };
    channel.exchangeDelete(name);
    System.out.println(
        "{\"messages_per_s\": %s, \"messages_with_warm_up\": %s}".formatted(rate, received));
  }

  /** Returns the deliveries per second. */
  private double stream(Channel publisher, int queues, int copies) throws Exception {
    int window = Math.max(copies, Math.min(UNCONSUMED_MAX, UNCONSUMED_BYTES_MAX / body.length));
    Semaphore consumeWindow = new Semaphore(window);
    List<Channel> consumers = new ArrayList<>();
    for (int i = 0; i < queues; i++) {
      declare(publisher, name + i);
      if (copies > 1) {
        publisher.queueBind(name + i, name, "");
      }
      if (i < CONSUMER_CONNECTIONS) {
        consumers.add(connect().createChannel());
        consumers.getLast().basicQos(PREFETCH);
      }
      consume(consumers.get(i % CONSUMER_CONNECTIONS), name + i, consumeWindow);
    }
    double rate =
        measure(
            () -> {
              acquire(consumeWindow, copies, "deliveries");
              String queue = name + publisher.getNextPublishSeqNo() % queues;
              publish(publisher, copies > 1 ? name : "", queue);
            });
    acquire(confirmWindow, UNCONFIRMED_MAX, "confirms");
    acquire(consumeWindow, window, "deliveries");
    for (Channel consumer : consumers) {
      consumer.close();
    }
    for (int i = 0; i < queues; i++) {
      publisher.queueDelete(name + i);
    }
    return rate;
  }

  private void consume(Channel channel, String queue, Semaphore window) throws IOException {
    channel.basicConsume(
        queue,
        false,
        (_, delivery) -> {
          channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
          received.incrementAndGet();
          window.release();
        },
        _ -> {});
  }

  /** The time for filling the queue does not count. */
  private double get(Channel channel) throws Exception {
    declare(channel, name);
    long gets = 0;
    long spentNanos = 0;
    for (long from = System.nanoTime() + warmUpNanos; spentNanos < measuredNanos; ) {
      for (int i = 0; i < GETS_PER_FILL; i++) {
        publish(channel, "", name);
      }
      channel.waitForConfirmsOrDie(TimeUnit.SECONDS.toMillis(WAIT_SECONDS_MAX));
      long start = System.nanoTime();
      for (int i = 0; i < GETS_PER_FILL; i++) {
        if (channel.basicGet(name, true) == null) {
          throw new IllegalStateException("a confirmed message is missing");
        }
        received.incrementAndGet();
      }
      if (start >= from) {
        gets += GETS_PER_FILL;
        spentNanos += System.nanoTime() - start;
      }
    }
    channel.queueDelete(name);
    return gets * 1e9 / spentNanos;
  }

  private void useTemporaryQueue(Channel channel, boolean exclusive) throws Exception {
    String queue = channel.queueDeclare("", !exclusive, exclusive, true, Map.of()).getQueue();
    channel.queueBind(queue, name, "");
    Semaphore delivered = new Semaphore(0);
    consume(channel, queue, delivered);
    publish(channel, name, "");
    acquire(delivered, 1, "deliveries");
    channel.queueDelete(queue);
  }

  /** Repeats a step, and returns the deliveries per second after the warm-up. */
  private double measure(Step step) throws Exception {
    repeat(step, warmUpNanos);
    long start = System.nanoTime();
    long before = received.get();
    repeat(step, measuredNanos);
    return (received.get() - before) * 1e9 / (System.nanoTime() - start);
  }

  private static void repeat(Step step, long nanos) throws Exception {
    for (long end = System.nanoTime() + nanos; System.nanoTime() < end; ) {
      step.run();
    }
  }

  private void publish(Channel channel, String exchange, String key) throws Exception {
    acquire(confirmWindow, 1, "confirms");
    unconfirmed.add(channel.getNextPublishSeqNo());
    channel.basicPublish(exchange, key, MessageProperties.MINIMAL_PERSISTENT_BASIC, body);
  }

  private void confirmed(long tag, boolean multiple) {
    NavigableSet<Long> done = unconfirmed.subSet(multiple ? 0 : tag, true, tag, true);
    while (done.pollFirst() != null) {
      confirmWindow.release();
    }
  }

  private void acquire(Semaphore window, int permits, String what) throws InterruptedException {
    if (nacks.get() > 0 || !window.tryAcquire(permits, WAIT_SECONDS_MAX, TimeUnit.SECONDS)) {
      throw new IllegalStateException("%s are missing, after %s nacks".formatted(what, nacks));
    }
  }

  private Connection connect() throws Exception {
    connections.add(factory.newConnection());
    return connections.getLast();
  }

  private static void declare(Channel channel, String queue) throws IOException {
    channel.queueDeclare(queue, true, false, false, Map.of("x-queue-type", "quorum"));
  }
}
