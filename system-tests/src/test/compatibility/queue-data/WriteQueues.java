import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.client.*;
import jakarta.jms.JMSContext;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.qpid.jms.JmsConnectionFactory;

// One round of write-queue-data: WriteQueues ROUND FILE. It creates the file when it has finished.
// The value of each message names the state that it is left in.

static final Duration LONG = Duration.ofDays(300);
static final Duration WAIT = Duration.ofSeconds(60);

final ClientConfig config = ClientConfig.builder().servers(System.getenv("FUNES_SERVER")).build();
final Producer producer = Producer.open(config);
final JMSContext jms = new JmsConnectionFactory("amqp://127.0.0.1:17192").createContext();
Transaction open;
Transaction staging;

void main(String[] args) {
  try {
    write(args[0]);
    Files.createFile(Path.of(args[1]));
    Thread.sleep(Duration.ofHours(1));
  } catch (Exception e) {
    e.printStackTrace();
  }
  // The threads of the clients would keep the program alive.
  System.exit(1);
}

void write(String round) throws Exception {
  open = TransactionalProducer.open(config, round + "-writer", Duration.ofDays(1)).begin();
  staging = TransactionalProducer.open(config, round + "-worker", Duration.ofDays(1)).begin();
  Cli.run("queue create " + round + "-target");
  for (var queue : create(round, round).entrySet()) {
    fillWithEveryState(queue.getKey(), queue.getValue());
  }
  for (var queue : create(round, round + "-purged").entrySet()) {
    purgeBehindTheTransaction(queue.getKey(), queue.getValue());
  }
  for (int priority : List.of(1, 8)) {
    jms.createProducer()
        .setPriority(priority)
        .setProperty("JMSXGroupID", "jms")
        .send(jms.createQueue(round + "-jms"), "jms-" + priority);
  }
  if (round.equals("first")) {
    passToDisk(round + "-backlog");
  }
  writeIdsGroupAndRole(round);
  Cli.run("queue alter " + round + "-plain --protect");
}

/** Returns the topic of each queue, including those that clients.py has declared. */
Map<String, String> create(String round, String prefix) throws Exception {
  Map<String, String> topics = new TreeMap<>();
  for (String kind :
      List.of(
          "plain",
          "priorities --max-priority 9",
          "fair-priorities --fair-priorities",
          "keyed --ordered-by-key",
          "fair --fair",
          "filter --filter value!='filtered'",
          "length --max-length 5",
          "ttl --ttl 365d",
          "deduplicating --deduplicate 7d",
          "forwarding --dead-letters queue:" + round + "-target",
          "unroutable --keep-unroutable --dead-letters exchange:" + round + "-unbound")) {
    Cli.run("queue create " + prefix + "-" + kind);
    String name = prefix + "-" + kind.split(" ")[0];
    topics.put(name, name);
  }
  jms.createConsumer(jms.createQueue(prefix + "-jms")).close();
  for (String kind : List.of("classic", "quorum", "sqs", "sqs.fifo", "jms")) {
    topics.put(prefix + "-" + kind, prefix + "-" + kind);
  }

  Cli.run("topic create " + prefix + "-events -p 3 --retention forever");
  Cli.run("queue create " + prefix + "-existing --topic " + prefix + "-events");
  topics.put(prefix + "-existing", prefix + "-events");

  Cli.run("topic create " + prefix + "-tasks -p 1 --retention forever");
  consumeInShareGroup(prefix + "-share", prefix + "-tasks");
  topics.put(prefix + "-share", prefix + "-tasks");
  return topics;
}

void consumeInShareGroup(String group, String topic) throws Exception {
  Map<String, Object> settings = Map.of("bootstrap.servers", "127.0.0.1:17193", "group.id", group);
  try (var admin = org.apache.kafka.clients.admin.Admin.create(settings)) {
    var earliest = new ConfigEntry("share.auto.offset.reset", "earliest");
    admin
        .incrementalAlterConfigs(
            Map.of(
                new ConfigResource(ConfigResource.Type.GROUP, group),
                List.of(new AlterConfigOp(earliest, AlterConfigOp.OpType.SET))))
        .all()
        .get();
  }
  send(record(topic, "accepted"));
  var text = new StringDeserializer();
  try (var consumer = new KafkaShareConsumer<>(settings, text, text)) {
    consumer.subscribe(List.of(topic));
    require(consumer.poll(WAIT).count() == 1, group + " got no record");
    consumer.commitSync();
  }
}

void fillWithEveryState(String queue, String topic) throws Exception {
  send(record(topic, "purged"));
  Cli.run("queue purge " + queue + " --yes");
  send(record(topic, "expired").withTimeToLive(Duration.ofMillis(1)));
  send(record(topic, "delayed").withDelay(LONG).withPriority(7));
  send(record(topic, "cancelled-delayed").withDelay(LONG));
  hold(queue, topic);
  settle(queue, record(topic, "acknowledged"), QueueRecord::ack);
  settle(queue, record(topic, "dead").withPriority(5), job -> job.reject("rejected"));
  settle(queue, record(topic, "retried-later"), job -> job.nack(LONG));
  settle(queue, record(topic, "staged").withPriority(2), this::stage);
  settle(queue, record(topic, "acknowledged-2").withPriority(9), QueueRecord::ack);
  settle(queue, record(topic, "nacked").withPriority(3), QueueRecord::nack);
  send(record(topic, "leased", "same-key-as-leased"));
  send(record(topic, "filtered"));
  send(record(topic, "cancelled"));
  Cli.run("queue remove " + queue + " --key cancelled --yes");
  Cli.run("queue remove " + queue + " --key cancelled-delayed --yes");
  send(record(topic, "tenant", "unread-1"));
  send(record(topic, "tenant", "unread-2").withPriority(9));
  send(record(topic, "unread-3").withPriority(4));
  send(record(topic, "delayed-unread").withDelay(LONG));
}

void purgeBehindTheTransaction(String queue, String topic) throws Exception {
  hold(queue, topic);
  settle(queue, record(topic, "dead"), job -> job.reject("rejected"));
  send(record(topic, "purged"));
  open.send(record(topic, "one", "uncommitted"));
  open.flush();
  send(record(topic, "one", "purged-behind-transaction").withPriority(9));
  Cli.run("queue purge " + queue + " --yes");
  send(record(topic, "one", "behind-transaction"));
}

/** A queue moves waiting records to disk once it has 10,000 of them in memory. */
void passToDisk(String topic) {
  Cli.run("topic create " + topic + " -p 1 --retention forever");
  Cli.run("queue create " + topic + "-keyed --ordered-by-key --topic " + topic);
  Cli.run("queue create " + topic + "-fair --fair --topic " + topic);
  Cli.run("queue create " + topic + "-selected --topic " + topic);
  for (int i = 0; i < 10_300; i++) {
    producer.send(ProducerRecord.of(topic, bytes("k" + i % 100), bytes("v" + i / 100)));
  }
  producer.flush();
  Cli.run("produce " + topic + " -k last -H wanted=yes last");

  // To find the 101st key, the queue must read past all blocked records.
  var options = QueueOptions.DEFAULTS.withLease(LONG);
  for (String kind : List.of("-keyed", "-fair")) {
    QueueConsumer consumer = QueueConsumer.open(config, topic + kind, options.withPrefetch(101));
    for (int i = 0; i < 101; i++) {
      consumer.receive(WAIT).orElseThrow();
    }
  }
  Cli.run("queue consume " + topic + "-selected -n 1 --selector wanted='yes'");
}

void writeIdsGroupAndRole(String round) {
  for (String command :
      """
      topic create ROUND-ids -p 1 --retention forever --deduplicate 7d
      produce ROUND-ids --idempotency-key trimmed trimmed
      produce ROUND-ids --idempotency-key kept kept
      topic trim ROUND-ids --to 1 --yes
      topic alter ROUND-ids --protect
      offsets commit ROUND-readers ROUND-events/0=1 ROUND-events/1=2 ROUND-ids/0=1
      offsets bookmark ROUND-readers mark
      offsets reset ROUND-readers --to end --yes
      role create ROUND --user alice --token-group staff:finance
      role add-rule ROUND --consumer --topic-prefix ROUND- --group ROUND-readers
      role add-rule ROUND --deny --operation read --topic ROUND-ids
      """
          .replace("ROUND", round)
          .split("\n")) {
    Cli.run(command);
  }
}

/** The consumer stays open, and its prefetch keeps it from taking another record. */
void hold(String queue, String topic) throws Exception {
  take(queue, record(topic, "leased").withPriority(1));
}

void settle(String queue, ProducerRecord record, Function<QueueRecord, Future<?>> action)
    throws Exception {
  var taken = take(queue, record);
  require(action.apply(taken.getValue()).get() == SettleOutcome.CONFIRMED, queue + " lost a lease");
  taken.getKey().close();
}

/** The client stages acknowledgements only in a commit, so this runs the first half of one. */
Future<?> stage(QueueRecord job) {
  staging.ack(job);
  try {
    var prepare = Transaction.class.getDeclaredMethod("prepare");
    prepare.setAccessible(true);
    prepare.invoke(staging);
  } catch (ReflectiveOperationException e) {
    throw new IllegalStateException(e);
  }
  return CompletableFuture.completedFuture(SettleOutcome.CONFIRMED);
}

Map.Entry<QueueConsumer, QueueRecord> take(String queue, ProducerRecord record) throws Exception {
  send(record);
  var options = QueueOptions.DEFAULTS.withPrefetch(1).withLease(LONG);
  QueueConsumer consumer = QueueConsumer.open(config, queue, options);
  QueueRecord job = consumer.receive(WAIT).orElseThrow();
  require(Arrays.equals(job.value(), record.value()), queue + " delivered " + job);
  return Map.entry(consumer, job);
}

void send(ProducerRecord record) throws Exception {
  producer.send(record).get();
}

ProducerRecord record(String topic, String state) {
  return record(topic, state, state);
}

ProducerRecord record(String topic, String key, String state) {
  return ProducerRecord.of(topic, bytes(key), bytes(state)).withIdempotencyKey(state);
}

byte[] bytes(String text) {
  return text.getBytes(UTF_8);
}

void require(boolean condition, String problem) {
  if (!condition) {
    throw new IllegalStateException(problem);
  }
}
