package dev.funes.chaos.workload;

import dev.funes.chaos.history.RunClock;
import dev.funes.chaos.history.RunInfo;
import dev.funes.chaos.history.WorkLog;
import dev.funes.client.ClientConfig;
import dev.funes.client.NodeAddress;
import dev.funes.client.ServerAddress;
import dev.funes.client.TopicPartition;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** The shared state of a workload's clients. Thread-safe. */
final class WorkloadContext {
  final WorkloadSettings settings;
  final RunInfo info;
  final Path dir;
  final RunClock clock;
  final ClientAccess access;
  final RawChannels channels;
  final RawChannels replicaChannels;
  final List<NodeAddress> nodes;
  final List<TopicPartition> partitions;
  final Map<TopicPartition, Integer> numbers;
  final AtomicLong acknowledged = new AtomicLong();
  final AtomicLong delivered = new AtomicLong();

  final Supplier<String> kafkaServers;
  final KafkaLag kafkaLag;
  final List<String> groups = new CopyOnWriteArrayList<>();

  /** Set once the producers have stopped. Consumers then catch up without stalling or leaving. */
  volatile boolean draining;

  /** The share of their rates at which the writers run. */
  volatile double writeShare = 1;

  WorkloadContext(
      List<NodeAddress> nodes,
      Supplier<String> kafkaServers,
      ClientAccess access,
      WorkloadSettings settings,
      RunInfo info,
      Path dir,
      RunClock clock) {
    this.nodes = new CopyOnWriteArrayList<>(nodes);
    this.access = access;
    this.channels = new RawChannels(access.userChannel());
    this.replicaChannels = new RawChannels(access.nodeChannel());
    this.kafkaServers = kafkaServers;
    this.kafkaLag = new KafkaLag(settings.kafkaPlan());
    this.settings = settings;
    this.info = info;
    this.dir = dir;
    this.clock = clock;
    this.partitions = info.partitions();
    this.numbers = Map.copyOf(info.numbers());
  }

  /** Returns the pace of a writer, which follows {@link #writeShare}. */
  ClientPace pace(double unitsPerSecond) {
    return new ClientPace(() -> unitsPerSecond * writeShare);
  }

  List<ServerAddress> servers() {
    return nodes.stream().map(NodeAddress::server).toList();
  }

  /** The settings of a native client of an extra workload. */
  ClientConfig.Builder extraClient() {
    return access
        .user()
        .servers(servers())
        .requestTimeout(KeyedRun.REQUEST_TIMEOUT)
        .deliveryTimeout(KeyedRun.DELIVERY_TIMEOUT);
  }

  /** The number by which the history names a partition. */
  int number(TopicPartition partition) {
    Integer number = numbers.get(partition);
    if (number == null) {
      throw new IllegalStateException(partition + " is not a partition of this run");
    }
    return number;
  }

  WorkLog log(String process) {
    return WorkLog.open(dir, process, clock);
  }
}
