package dev.funes.chaos.workload;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.history.EventLog;
import dev.funes.chaos.history.MessageOp;
import dev.funes.chaos.history.MessageOp.Destination;
import dev.funes.chaos.history.MessageOp.Opened;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The MQTT and SQS workloads. */
public final class MessageWorkload implements ExtraWorkload {
  private static final int MESSAGES_PER_SECOND = 10;
  private static final int SQS_WORKERS = 2;

  private final WorkloadContext shared;
  private final double rate;
  private final EventLog<MessageOp> log;
  private final HealingWaits waits;
  private final AtomicLong ids = new AtomicLong();
  private final List<MessageRun> runs = new ArrayList<>();
  private final List<WorkloadClient> writers = new ArrayList<>();
  private final List<WorkloadClient> consumers = new ArrayList<>();
  private @Nullable OfflineSessions offline;

  private MessageWorkload(WorkloadContext shared, double rateShare) {
    this.shared = shared;
    this.rate = MESSAGES_PER_SECOND * rateShare;
    this.log = EventLog.open(shared.dir, MessageOp.class);
    this.waits = new HealingWaits(shared, "messages");
  }

  /** Starts the clients of the chosen protocols. */
  public static MessageWorkload start(
      Workload beside, ChaosCluster cluster, Set<OptionalWorkload> chosen, double rateShare) {
    MessageWorkload workload = new MessageWorkload(beside.shared(), rateShare);
    for (Destination destination : Destination.values()) {
      if (chosen.contains(destination.isMqtt() ? OptionalWorkload.MQTT : OptionalWorkload.SQS)) {
        workload.add(
            destination,
            () ->
                cluster.addresses(node -> destination.isMqtt() ? node.mqttPort() : node.awsPort()));
      }
    }
    workload.consumers.forEach(WorkloadClient::start);
    workload.writers.forEach(WorkloadClient::start);
    return workload;
  }

  private void add(Destination destination, Supplier<List<String>> servers) {
    MessageRun run = new MessageRun(shared, destination, log, ids);
    runs.add(run);
    log.add(new Opened(run.now(), destination));
    int node = runs.size();
    if (destination.isMqtt()) {
      MqttSubscriber subscriber = new MqttSubscriber(run, new NodeRotation(servers, node + 1));
      consumers.add(subscriber);
      writers.add(
          new MqttPublisher(
              run, new NodeRotation(servers, node), run.shared.pace(rate), subscriber));
    } else {
      writers.add(new SqsWriter(run, new NodeRotation(servers, node), run.shared.pace(rate)));
      for (int i = 1; i <= SQS_WORKERS; i++) {
        consumers.add(new SqsWorker(run, new NodeRotation(servers, node + i), i));
      }
    }
  }

  /** Adds MQTT sessions that stay offline until the workload settles. */
  public void addOfflineSessions(Supplier<List<String>> servers) {
    offline = new OfflineSessions(shared, log, waits, new NodeRotation(servers, 0));
    offline.leave();
  }

  @Override
  public List<String> topics() {
    return runs.stream().map(run -> run.destination.topic()).distinct().toList();
  }

  @Override
  public void awaitStarted() {
    runs.forEach(
        run -> waits.require("a message through " + run.destination.address(), run::hasStarted));
  }

  @Override
  public void stopWriting() {
    writers.forEach(WorkloadClient::stop);
  }

  /** The checks report the messages that do not arrive in time. */
  @Override
  public void settle() {
    waits.stop(writers);
    var _ = waits.until(() -> runs.stream().allMatch(MessageRun::isDrained));
    waits.stop(consumers);
    if (offline != null) {
      offline.resume();
    }
  }

  @Override
  public void close() {
    writers.forEach(WorkloadClient::stop);
    consumers.forEach(WorkloadClient::stop);
    waits.close();
    log.close();
  }
}
