package dev.funes.chaos.workload;

import dev.funes.chaos.history.OpOutcome;
import dev.funes.chaos.history.RunClock;
import dev.funes.chaos.history.RunInfo;
import dev.funes.chaos.history.WorkLog;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Consumer;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.NodeAddress;
import dev.funes.client.TopicSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The clients of a run, which write, read and commit until stopped and record every operation. Not
 * thread-safe.
 */
public final class Workload implements AutoCloseable {
  private static final Duration CREATE_TIMEOUT = Duration.ofSeconds(60);
  private static final long STOP_MILLIS_MAX = 60_000;
  private static final int IDLE_GROUPS = 9;
  private static final long CATCH_UP_POLL_MILLIS = 100;

  private final WorkloadContext shared;
  private final List<WorkloadClient> writers = new ArrayList<>();
  private final List<WorkloadClient> readers = new ArrayList<>();
  private int added;

  private Workload(WorkloadContext shared) {
    this.shared = shared;
  }

  /**
   * Creates the topics and starts the clients. {@code run.json} must exist ({@link
   * dev.funes.chaos.history.History#begin}) and list the topics of the settings.
   *
   * @param nodes the bootstrap nodes, whose replicas are also read
   * @param kafkaServers the current {@code bootstrap.servers}; used only with a Kafka load
   * @param dir the history directory
   * @throws FunesException if the topics cannot be created within a minute
   */
  public static Workload start(
      List<NodeAddress> nodes,
      Supplier<String> kafkaServers,
      ClientAccess access,
      WorkloadSettings settings,
      RunInfo info,
      Path dir,
      RunClock clock) {
    Workload workload =
        new Workload(new WorkloadContext(nodes, kafkaServers, access, settings, info, dir, clock));
    workload.createTopics();
    workload.startClients();
    return workload;
  }

  /** Starts a workload without Kafka clients and without security. */
  public static Workload start(
      List<NodeAddress> nodes, WorkloadSettings settings, RunInfo info, Path dir, RunClock clock) {
    return start(nodes, () -> "", ClientAccess.PLAINTEXT, settings, info, dir, clock);
  }

  WorkloadContext shared() {
    return shared;
  }

  Admin adminForTopics() {
    ClientConfig config =
        shared.access.admin().servers(shared.servers()).requestTimeout(CREATE_TIMEOUT).build();
    return Admin.open(config);
  }

  private void createTopics() {
    try (Admin admin = adminForTopics()) {
      for (RunInfo.TopicPlan topic : shared.info.topics()) {
        TopicSettings settings = TopicSettings.DEFAULTS;
        if (topic.segmentBytes() != 0) {
          settings = settings.withSegmentBytes(topic.segmentBytes());
        }
        if (topic.retentionBytes() != 0) {
          settings = settings.withRetentionBytes(topic.retentionBytes());
        }
        try {
          admin.createTopic(topic.name(), topic.partitions(), settings);
        } catch (FunesException e) {
          if (e.code() != ErrorCode.TOPIC_EXISTS) {
            throw e;
          }
        }
      }
    }
  }

  private void startClients() {
    WorkloadSettings settings = shared.settings;
    int producers = settings.idempotentProducers() + settings.plainProducers();
    double rate = (double) settings.recordsPerSecond() / Math.max(1, producers);
    for (int i = 0; i < producers; i++) {
      writers.add(
          i < settings.idempotentProducers()
              ? IdempotentWriter.ofNative(
                  shared,
                  i,
                  new SmallBursts(
                      shared.partitions.size(), settings.valueBytesMax(), shared.pace(rate)))
              : new PlainWriter(shared, i, rate));
    }
    if (settings.bulk().isEnabled()) {
      BurstPlan bulk =
          new BulkBursts(
              settings.bulk(), shared.partitions, shared.pace(settings.bulk().bytesPerSecond()));
      writers.add(IdempotentWriter.ofNative(shared, settings.bulkProducer(), bulk));
    }
    List<String> groups = shared.groups;
    groups.addAll(settings.kafkaPlan().groups());
    for (int number = 0; number < settings.groups(); number++) {
      String group = "group-" + number;
      groups.add(group);
      for (int i = 0; i < settings.membersPerGroup(); i++) {
        readers.add(new MemberClient(shared, group, i, id -> new NativeSource(shared, group, id)));
      }
    }
    if (!groups.isEmpty()) {
      readers.add(new StoredWatcher(shared, "stored", List.copyOf(groups), Duration.ofSeconds(1)));
    }
    if (settings.kafka().isEnabled()) {
      addKafkaClients(settings.kafka());
    }
    writers.forEach(WorkloadClient::start);
    readers.forEach(WorkloadClient::start);
    if (settings.nodeReaders()) {
      shared.nodes.forEach(this::watch);
    }
  }

  private void addKafkaClients(KafkaLoad load) {
    double rate = (double) load.recordsPerSecond() / load.producers();
    for (int producer : shared.settings.kafkaPlan().producers()) {
      BurstPlan bursts =
          new SmallBursts(
              shared.partitions.size(), shared.settings.valueBytesMax(), shared.pace(rate));
      writers.add(IdempotentWriter.ofKafka(shared, producer, bursts));
    }
    readers.add(new KafkaReader(shared));
    for (KafkaLoad.Protocol protocol : load.groups()) {
      for (int i = 0; i < KafkaLoad.MEMBERS_PER_GROUP; i++) {
        readers.add(
            new MemberClient(
                shared, protocol.groupId(), i, id -> KafkaSource.member(shared, protocol, id)));
      }
    }
  }

  private void watch(NodeAddress node) {
    String suffix = added == 0 ? "" : "-" + added;
    NodeReader reader = new NodeReader(shared, node, "reader-" + node.nodeId() + suffix);
    EndWatcher watcher = new EndWatcher(shared, node, "ends-" + node.nodeId() + suffix);
    readers.add(reader);
    readers.add(watcher);
    reader.start();
    watcher.start();
  }

  /**
   * Commits an offset for groups that never have a member, and watches it from then on. Only such
   * groups can expire. There are enough of them for every Raft group to get some.
   */
  public void addIdleGroups() {
    List<String> idle = IntStream.range(0, IDLE_GROUPS).mapToObj(i -> "group-idle-" + i).toList();
    try (WorkLog log = shared.log("idle-groups")) {
      idle.forEach(group -> commitStart(group, log));
    }
    shared.groups.addAll(idle);
    StoredWatcher watcher = new StoredWatcher(shared, "stored-idle", idle, Duration.ofSeconds(10));
    readers.add(watcher);
    watcher.start();
  }

  private void commitStart(String group, WorkLog log) {
    ClientConfig config =
        shared.access.user().servers(shared.servers()).requestTimeout(CREATE_TIMEOUT).build();
    try (Consumer consumer = Consumer.open(config, group)) {
      long commit = log.committing(group, "", 0, 0, 0);
      consumer.commit(Map.of(shared.partitions.getFirst(), 0L));
      log.committed(commit, OpOutcome.OK, "");
    }
  }

  /** Adds a node to the bootstrap list, and starts reading its replicas. */
  public void addNode(NodeAddress node) {
    shared.nodes.add(node);
    added++;
    if (shared.settings.nodeReaders()) {
      watch(node);
    }
  }

  /** Removes a node from the bootstrap list. Its readers keep retrying until the workload stops. */
  public void removeNode(int nodeId) {
    shared.nodes.removeIf(node -> node.nodeId() == nodeId);
  }

  /** Sets all writers but that of the tiered topic to a share of their rates. */
  public void setWriteShare(double share) {
    shared.writeShare = share;
  }

  /** Records acknowledged so far. */
  public long acknowledged() {
    return shared.acknowledged.get();
  }

  /** Whether a Kafka record has been acknowledged, or the workload has no Kafka clients. */
  public boolean hasKafkaStarted() {
    return shared.kafkaLag.hasStarted();
  }

  /** Records delivered to members of consumer groups so far. */
  public long delivered() {
    return shared.delivered.get();
  }

  /**
   * Stops the writers, allowing the delivery timeout plus a minute for sends in flight, and then
   * the readers. Kafka consumers first get time to catch up, which C0 requires of them.
   *
   * @throws IllegalStateException if a client does not stop, which leaves its writes unknown
   */
  public void stop() {
    try {
      stop(writers, shared.settings.deliveryTimeout().toMillis() + STOP_MILLIS_MAX);
      shared.draining = true;
      Thread.sleep(TimeUnit.SECONDS.toMillis(1)); // so that readers see the last of it
      awaitKafkaConsumers();
      stop(readers, STOP_MILLIS_MAX);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      shared.channels.close();
      shared.replicaChannels.close();
    }
  }

  private void awaitKafkaConsumers() throws InterruptedException {
    long end = shared.clock.nanos() + TimeUnit.SECONDS.toNanos(shared.info.limits().healSeconds());
    while (!readers.isEmpty() && !shared.kafkaLag.isCaughtUp() && shared.clock.nanos() < end) {
      Thread.sleep(CATCH_UP_POLL_MILLIS);
    }
  }

  private static void stop(List<WorkloadClient> clients, long millisMax)
      throws InterruptedException {
    clients.forEach(WorkloadClient::stop);
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisMax);
    for (WorkloadClient client : clients) {
      if (!client.await(TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime()))) {
        throw new IllegalStateException("workload client " + client.name() + " did not stop");
      }
    }
    clients.clear();
  }

  @Override
  public void close() {
    stop();
  }
}
