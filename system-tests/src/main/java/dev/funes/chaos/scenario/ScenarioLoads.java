package dev.funes.chaos.scenario;

import dev.funes.chaos.history.RunInfo.TopicPlan;
import dev.funes.chaos.workload.BulkLoad;
import dev.funes.chaos.workload.KafkaLoad;
import dev.funes.chaos.workload.OptionalWorkload;
import dev.funes.chaos.workload.WorkloadSettings;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The workloads of the scenarios. Each has a share of bulk load, in a topic whose retention keeps
 * it from filling the disks.
 */
final class ScenarioLoads {
  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;

  /** How the name of every topic and transactional id starts. */
  static final String TOPIC_PREFIX = "chaos-";

  private static final String BULK_TOPIC = "chaos-bulk";

  /** One batch a second on average: as many bytes as the small records of the standard load. */
  private static final BulkLoad BULK = new BulkLoad(BULK_TOPIC, 512 * KIB, 768 * KIB);

  private static final BulkLoad LIGHT_BULK = new BulkLoad(BULK_TOPIC, 256 * KIB, 512 * KIB);

  /** Kafka clients with every group protocol. */
  static final KafkaLoad KAFKA = new KafkaLoad(2, 200, List.of(KafkaLoad.Protocol.values()));

  private static final KafkaLoad LIGHT_KAFKA =
      new KafkaLoad(1, 100, List.of(KafkaLoad.Protocol.EAGER, KafkaLoad.Protocol.CONSUMER));

  /** Well below what two CPU cores can take, so that a run shows faults and not overload. */
  static final WorkloadSettings STANDARD =
      standard(
          BULK, TopicPlan.of("chaos-a", 4, 2 * MIB), TopicPlan.of("chaos-b", 4, 0), bulkTopic(32));

  /** Has fewer native clients, because the standard ones and Kafka's would overload two cores. */
  static final WorkloadSettings WITH_KAFKA =
      fewClients(400, BULK, STANDARD.topics().toArray(TopicPlan[]::new)).withKafka(KAFKA);

  /** Retention trims all topics within minutes, so that disk use levels off before C13 looks. */
  static final WorkloadSettings SHORT_RETENTION =
      standard(
          BULK,
          TopicPlan.of("chaos-a", 4, MIB).keeping(3 * MIB),
          TopicPlan.of("chaos-b", 4, 4 * MIB).keeping(16 * MIB),
          bulkTopic(16));

  /** Does the same at the low rates that are left beside many added workloads. */
  static final WorkloadSettings TINY_RETENTION =
      standard(
              BULK,
              TopicPlan.of("chaos-a", 4, MIB).keeping(MIB),
              TopicPlan.of("chaos-b", 4, MIB).keeping(MIB),
              bulkTopic(8))
          .withKafka(KAFKA);

  /**
   * A node copies the whole of a corrupt replica, so retention keeps that time from growing. A
   * segment still has to live for longer than a node takes to notice its corruption.
   */
  static final WorkloadSettings BOUNDED_REPLICAS =
      standard(
          LIGHT_BULK,
          TopicPlan.of("chaos-a", 4, 2 * MIB).keeping(64 * MIB),
          TopicPlan.of("chaos-b", 4, 8 * MIB).keeping(64 * MIB),
          bulkTopic(64));

  /** For many nodes on one machine. */
  static final WorkloadSettings SMALL =
      fewClients(
          100,
          new BulkLoad(BULK_TOPIC, 64 * KIB, 512 * KIB),
          TopicPlan.of("chaos-a", 6, MIB),
          bulkTopic(32));

  /** Small partitions, so that each moves many times. */
  static final WorkloadSettings MOVING =
      fewClients(
              400,
              LIGHT_BULK,
              TopicPlan.of("chaos-a", 3, MIB),
              TopicPlan.of(BULK_TOPIC, 2, MIB).keeping(4 * MIB))
          .withKafka(LIGHT_KAFKA);

  /** For six nodes on one machine, with a topic that can have all of them as leaders. */
  static final WorkloadSettings WIDE =
      fewClients(300, SMALL.bulk(), TopicPlan.of("chaos-a", 12, MIB), bulkTopic(32))
          .withKafka(new KafkaLoad(1, 50, List.of(KafkaLoad.Protocol.CONSUMER)));

  /** For CI, where the cluster and the harness share two CPU cores. */
  static final WorkloadSettings LIGHT =
      fewClients(400, LIGHT_BULK, TopicPlan.of("chaos-a", 3, MIB), bulkTopic(32))
          .withKafka(LIGHT_KAFKA);

  /**
   * Rolls the Raft log of one Raft group often enough that a stopped node soon needs a checkpoint.
   */
  static final WorkloadSettings OVERLAPPING =
      fewClients(
              400,
              BULK,
              TopicPlan.of("chaos-a", 3, MIB),
              TopicPlan.of(BULK_TOPIC, 1, 4 * MIB).keeping(32 * MIB))
          .withKafka(LIGHT_KAFKA);

  /**
   * Rolls the Raft log of one raft group every two seconds. Small records are rare, so that the
   * last entries that a follower receives before a pause are mostly large ones.
   */
  static final WorkloadSettings MOSTLY_BULK =
      fewClients(
          10,
          new BulkLoad(BULK_TOPIC, 4 * MIB, 2 * MIB),
          TopicPlan.of("chaos-a", 3, MIB),
          TopicPlan.of(BULK_TOPIC, 1, 8 * MIB).keeping(64 * MIB));

  /** Rolls the Raft log of every Raft group within seconds. */
  static final WorkloadSettings BULK_EVERYWHERE =
      fewClients(
          50,
          new BulkLoad(BULK_TOPIC, 6 * MIB, MIB),
          TopicPlan.of("chaos-a", 3, MIB),
          TopicPlan.of(BULK_TOPIC, 3, 16 * MIB).keeping(64 * MIB));

  /** Records of up to 16 MiB. Three in four are replicated in parts. */
  static final WorkloadSettings LARGE_RECORDS =
      fewClients(
          100,
          new BulkLoad(BULK_TOPIC, 4 * MIB, 16 * MIB),
          TopicPlan.of("chaos-a", 3, MIB),
          TopicPlan.of(BULK_TOPIC, 1, 32 * MIB).keeping(96 * MIB));

  /**
   * For a build that loses bulk batches. There is one partition, because the final read retries
   * each unreadable replica for 30 s, and no retention, which would delete the evidence of the
   * loss.
   */
  static final WorkloadSettings ONE_BULK_PARTITION =
      fewClients(400, BULK, TopicPlan.of("chaos-a", 3, MIB), TopicPlan.of(BULK_TOPIC, 1, 4 * MIB));

  private ScenarioLoads() {}

  /** Removes the Kafka clients, and restores the native ones that gave way to them. */
  static WorkloadSettings withoutKafka(WorkloadSettings load) {
    return load.equals(WITH_KAFKA) ? STANDARD : load.withKafka(KafkaLoad.NONE);
  }

  /** The share of their full rates at which so many workloads fit on two CPU cores. */
  static double rateShare(Set<OptionalWorkload> extras) {
    return fillsTheMachine(extras) ? 0.4 : 1;
  }

  /**
   * The lowest share of the run's rates that a calibration may choose. Below it, the pauses of the
   * slowest writer would come close to the limits of C12.
   */
  static double calibratedShareMin(Set<OptionalWorkload> extras) {
    return 0.08 / rateShare(extras);
  }

  /** Whether so many workloads leave no CPU time to spare on two cores. */
  static boolean fillsTheMachine(Set<OptionalWorkload> extras) {
    return extras.size() > 3;
  }

  /** Reduces the rates and the Kafka clients, to leave CPU time for further workloads. */
  static WorkloadSettings reduced(WorkloadSettings load, Set<OptionalWorkload> extras) {
    if (extras.isEmpty()) {
      return load;
    }
    int rate = (int) (100 * rateShare(extras));
    return load.withRecordsPerSecond(Math.min(load.recordsPerSecond(), rate))
        .withBulkShare(rateShare(extras))
        .withKafka(
            load.kafka().isEnabled()
                ? new KafkaLoad(1, rate / 2, List.of(KafkaLoad.Protocol.CONSUMER))
                : KafkaLoad.NONE);
  }

  /** One partition for each raft group, so that every node both leads and follows bulk load. */
  private static TopicPlan bulkTopic(long retentionMib) {
    return TopicPlan.of(BULK_TOPIC, 3, 4 * MIB).keeping(retentionMib * MIB);
  }

  private static WorkloadSettings standard(BulkLoad bulk, TopicPlan... topics) {
    return new WorkloadSettings(
        List.of(topics),
        4,
        4,
        2_000,
        1_024,
        bulk,
        2,
        3,
        true,
        Duration.ofMinutes(5),
        KafkaLoad.NONE);
  }

  private static WorkloadSettings fewClients(
      int recordsPerSecond, BulkLoad bulk, TopicPlan... topics) {
    return new WorkloadSettings(
        List.of(topics),
        2,
        1,
        recordsPerSecond,
        512,
        bulk,
        1,
        2,
        true,
        Duration.ofMinutes(3),
        KafkaLoad.NONE);
  }
}
