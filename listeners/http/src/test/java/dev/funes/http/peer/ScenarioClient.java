package dev.funes.http.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Envelope;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.ShutdownSignalException;
import dev.funes.http.peer.Step.Bind;
import dev.funes.http.peer.Step.DeliveryId;
import dev.funes.http.peer.Step.Publish;
import dev.funes.http.peer.Step.Settle;
import dev.funes.http.peer.Step.Settlement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** Runs the steps of a scenario on one broker, and records what its queues deliver. */
final class ScenarioClient implements AutoCloseable {
  static final String OK = "ok";

  /** An unacknowledged delivery. The consumer's tag is empty if it comes from basic.get. */
  record Held(int channel, long tag, boolean redelivered, String consumer) {}

  record Consumer(int channel, String tag) {}

  /**
   * What a client can see after a step.
   *
   * @param ready by queue
   * @param events the deliveries of each queue during the step, and the returned messages
   */
  record View(Map<String, Integer> ready, Map<String, List<String>> events) {}

  final NavigableMap<DeliveryId, Held> held = new ConcurrentSkipListMap<>();
  final NavigableMap<String, Consumer> consumers = new ConcurrentSkipListMap<>();

  private final Endpoint broker;
  private final String virtualHost;
  private final Topology topology;
  private final Connection connection;
  private final Channel[] workers = new Channel[Step.TRANSACTIONAL + 1];

  /** Declares and publishes, so that an error does not requeue messages. */
  private Channel control;

  // Guarded by this.
  private final Map<String, List<String>> events = new TreeMap<>();
  private int number;

  ScenarioClient(Endpoint broker, String virtualHost, Topology topology) throws Exception {
    this.broker = broker;
    this.virtualHost = virtualHost;
    this.topology = topology;
    // A delivery is then recorded before any response that follows it arrives.
    this.connection = broker.factory(virtualHost).newConnection(new InlineExecutor());
    reopen();
  }

  /** Returns the result, which starts with {@link #OK} or has the code of an error. */
  String run(int stepNumber, Step step) throws Exception {
    synchronized (this) {
      number = stepNumber;
      events.clear();
    }
    try {
      return OK + execute(step);
    } catch (IOException | ShutdownSignalException e) {
      if ((e instanceof IOException ? e.getCause() : e) instanceof ShutdownSignalException signal
          && signal.getReason() instanceof AMQP.Channel.Close close) {
        return "error " + close.getReplyCode();
      }
      throw e;
    } finally {
      if (connection.isOpen()) {
        reopen();
      }
    }
  }

  View view() throws IOException {
    Map<String, Integer> ready = new TreeMap<>();
    for (String queue : topology.queues.keySet()) {
      ready.put(queue, control.queueDeclarePassive(queue).getMessageCount());
    }
    for (int channel : consumers.values().stream().map(Consumer::channel).distinct().toList()) {
      workers[channel].basicQos(0); // The response follows the deliveries that it has got.
    }
    synchronized (this) {
      Map<String, List<String>> copy = new TreeMap<>();
      events.forEach((queue, list) -> copy.put(queue, List.copyOf(list)));
      return new View(ready, copy);
    }
  }

  List<DeliveryId> heldBy(int channel) {
    return held.keySet().stream().filter(id -> held.get(id).channel() == channel).toList();
  }

  @Override
  public void close() {
    connection.abort();
  }

  /** Returns the details of the result. */
  private String execute(Step step) throws Exception {
    switch (step) {
      case Step.DeclareExchange(var name, var type, var arguments) ->
          control.exchangeDeclare(name, type, true, false, arguments);
      case Step.DeleteExchange(var name, var ifUnused) -> control.exchangeDelete(name, ifUnused);
      case Step.DeclareQueue(var name, var exclusive, var arguments) ->
          control.queueDeclare(name, !exclusive, exclusive, false, arguments);
      case Step.DeleteQueue(var name, var ifUnused, var ifEmpty) -> {
        int count = control.queueDelete(name, ifUnused, ifEmpty).getMessageCount();
        held.keySet().removeIf(id -> id.queue().equals(name));
        return ", deleted " + count;
      }
      case Bind to when to.isToQueue() ->
          control.queueBind(to.destination(), to.source(), to.key(), to.arguments());
      case Bind to -> control.exchangeBind(to.destination(), to.source(), to.key(), to.arguments());
      case Step.Unbind(Bind to) when to.isToQueue() ->
          control.queueUnbind(to.destination(), to.source(), to.key(), to.arguments());
      case Step.Unbind(Bind to) ->
          control.exchangeUnbind(to.destination(), to.source(), to.key(), to.arguments());
      case Step.PutPolicy policy -> put(policy);
      case Step.DeletePolicy(var kind, var name) ->
          broker.call("DELETE", kind + "/" + virtualHost + "/" + name, null);
      case Publish message -> {
        publish(control, message);
        return control.waitForConfirms(Endpoint.PATIENCE.toMillis()) ? "" : ", nack";
      }
      case Step.Get(var channel, var queue, var autoAck) -> {
        GetResponse got = workers[channel].basicGet(queue, autoAck);
        if (got != null) {
          delivered(channel, queue, got.getEnvelope(), got.getProps(), got.getBody(), autoAck, "");
        }
      }
      case Step.Consume consume -> consume(consume);
      case Step.Cancel(var queue) -> {
        Consumer consumer = consumers.remove(queue);
        workers[consumer.channel()].basicCancel(consumer.tag());
      }
      case Settle settle -> {
        settle(settle);
        settle.deliveries().forEach(held::remove);
        workers[settle.channel()].basicQos(0); // The channel has then passed it on.
      }
      case Step.Transaction transaction -> run(transaction);
      case Step.Recover(var channel) -> {
        heldBy(channel).forEach(held::remove);
        workers[channel].basicRecover(true);
      }
      case Step.CloseChannel(var channel) -> workers[channel].close();
      case Step.Purge(var queue) -> {
        return ", purged " + control.queuePurge(queue).getMessageCount();
      }
    }
    return "";
  }

  private void put(Step.PutPolicy policy) throws Exception {
    broker.call(
        "PUT",
        policy.kind() + "/" + virtualHost + "/" + policy.name(),
        Map.of(
            "pattern", policy.pattern(),
            "apply-to", policy.applyTo(),
            "priority", policy.priority(),
            "definition", policy.definition()));
  }

  private static void publish(Channel channel, Publish message) throws IOException {
    var properties =
        new BasicProperties.Builder()
            .priority(message.priority())
            .expiration(message.expiration() == null ? null : message.expiration().toString())
            .headers(message.headers().isEmpty() ? null : message.headers());
    channel.basicPublish(
        message.exchange(),
        message.key(),
        true,
        properties.build(),
        message.body().getBytes(UTF_8));
  }

  private void consume(Step.Consume step) throws IOException {
    Channel channel = workers[step.channel()];
    String queue = step.queue();
    channel.basicQos(step.prefetch());
    String tag =
        channel.basicConsume(
            queue,
            step.autoAck(),
            (consumer, got) ->
                delivered(
                    step.channel(),
                    queue,
                    got.getEnvelope(),
                    got.getProperties(),
                    got.getBody(),
                    step.autoAck(),
                    consumer),
            _ -> {
              consumers.remove(queue);
              record(queue, "consumer cancelled");
            });
    consumers.put(queue, new Consumer(step.channel(), tag));
  }

  private void settle(Settle step) throws IOException {
    Channel channel = workers[step.channel()];
    long tag = step.deliveries().stream().mapToLong(id -> held.get(id).tag()).max().orElseThrow();
    boolean multiple = step.deliveries().size() > 1;
    Settlement settlement = step.settlement();
    switch (settlement) {
      case ACK -> channel.basicAck(tag, multiple);
      case NACK, NACK_REQUEUE -> channel.basicNack(tag, multiple, settlement.requeues());
      case REJECT, REJECT_REQUEUE -> channel.basicReject(tag, settlement.requeues());
    }
  }

  private void run(Step.Transaction transaction) throws IOException {
    Channel channel = workers[Step.TRANSACTIONAL];
    for (Publish message : transaction.publishes()) {
      publish(channel, message);
    }
    for (Settle settle : transaction.settlements()) {
      settle(settle);
    }
    if (transaction.commit()) {
      channel.txCommit();
      transaction.settlements().forEach(settle -> settle.deliveries().forEach(held::remove));
    } else {
      channel.txRollback();
    }
  }

  private synchronized void delivered(
      int channel,
      String queue,
      Envelope envelope,
      BasicProperties properties,
      byte[] body,
      boolean autoAck,
      String consumer) {
    // Funes also counts the deliveries of classic queues. RabbitMQ's quorum queues continue the
    // count that a dead letter had in another one, and then mark it as redelivered.
    boolean isQuorum = topology.isQuorum(queue);
    boolean isContinued =
        isQuorum
            && properties.getHeaders() != null
            && properties.getHeaders().containsKey("x-death");
    Set<String> ignored = new HashSet<>(Set.of("time"));
    if (!isQuorum || isContinued) {
      ignored.add("x-delivery-count");
    }
    String name = new String(body, UTF_8);
    if (name.startsWith(Publish.BLIND)) {
      ignored.add("routing-keys"); // RabbitMQ omits any key from x-death that BCC had too.
    }
    String text = MessageText.of(envelope, properties, ignored::contains);
    String separator = envelope.isRedeliver() && !isContinued ? " again " : " ";
    int index = record(queue, name + separator + text);
    if (!autoAck) {
      held.put(
          new DeliveryId(number, queue, index),
          new Held(channel, envelope.getDeliveryTag(), envelope.isRedeliver(), consumer));
    }
  }

  private synchronized int record(String source, String event) {
    List<String> list = events.computeIfAbsent(source, _ -> new ArrayList<>());
    list.add(event);
    return list.size() - 1;
  }

  private void reopen() throws IOException {
    if (control == null || !control.isOpen()) {
      control = open();
      control.confirmSelect();
    }
    for (int i = 0; i < workers.length; i++) {
      int channel = i;
      if (workers[i] == null || !workers[i].isOpen()) {
        heldBy(channel).forEach(held::remove);
        consumers.values().removeIf(consumer -> consumer.channel() == channel);
        workers[i] = open();
        if (channel == Step.TRANSACTIONAL) {
          workers[i].txSelect();
        }
      }
    }
  }

  private Channel open() throws IOException {
    Channel channel = connection.createChannel();
    channel.addReturnListener(message -> record("returned", new String(message.getBody(), UTF_8)));
    return channel;
  }
}
