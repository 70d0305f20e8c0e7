package dev.funes.cli.queue;

import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cli.common.ClientNames;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.Hints;
import dev.funes.client.Admin;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.NewQueue;
import dev.funes.client.QueueInfo;
import dev.funes.client.QueueSettings;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.gateway.QueueArguments;
import dev.funes.gateway.QueueSpec;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "create",
    description = {
      "Create a work queue.",
      "The queue reads a topic, which is created if it does not exist. Send records to the queue with 'funes produce TOPIC'."
    },
    footer = {
      "%nExamples:",
      "  funes queue create jobs",
      "  funes queue create jobs --lease 5m --max-deliveries 3 --ttl 1d",
      "  funes queue create jobs --max-priority 9",
      "  funes queue create billing --topic orders --ordered-by-key --start-at-end",
      "  funes queue create big --topic orders --filter 'json.total > 100'"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class QueueCreateCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private QueueSettingOptions settings;
  @Mixin private FormatOption format;

  @Parameters(index = "0", paramLabel = "QUEUE", description = "The queue.")
  private String name;

  @Option(
      names = {"-t", "--topic"},
      paramLabel = "TOPIC",
      description = "The topic to read. Default: the queue's name.")
  private @Nullable String topic;

  @Option(
      names = {"-p", "--partitions"},
      paramLabel = "N",
      description = "Number of partitions. Default: those of an existing topic, or 1.")
  private @Nullable Integer partitions;

  @Option(
      names = "--ordered-by-key",
      description = "Do not deliver a record while an earlier one with its key is unsettled.")
  private boolean orderedByKey;

  @Option(
      names = "--fair",
      description = "Let keys take turns, so that the backlog of one does not delay the others.")
  private boolean fair;

  @Option(
      names = "--max-priority",
      paramLabel = "N",
      description =
          "Deliver records with a higher 'produce --priority' first. A priority above N, at most 255, counts as N.")
  private @Nullable Integer priorityMax;

  @Option(
      names = "--fair-priorities",
      description =
          "Instead of --max-priority: deliver two records with a priority above 4 for each other one.")
  private boolean fairPriorities;

  @Option(names = "--start-at-end", description = "Skip the records that the topic already has.")
  private boolean startAtEnd;

  @Option(
      names = "--if-not-exists",
      description = "Succeed if the queue exists, and leave it unchanged.")
  private boolean ifNotExists;

  @Override
  public Integer call() {
    NewQueue queue =
        NewQueue.named(name)
            .withTopic(topic())
            .withStartAtEnd(startAtEnd)
            .withSettings(allSettings());
    ClientNames names = ClientNames.of(spec);
    if (names.hasVirtualHost()) {
      queue = queue.withAttributes(declaration(names));
    }
    if (partitions != null) {
      queue = queue.withPartitions(partitions);
    }
    try (Admin admin = connection.admin()) {
      try {
        print(admin.queues().create(queue), true);
      } catch (FunesException e) {
        if (!ifNotExists || e.code() != ErrorCode.QUEUE_EXISTS) {
          throw e;
        }
        print(admin.queues().describe(name).summary().info(), false);
      }
    }
    return ExitCode.OK;
  }

  /** A missing topic is created, so a plain name must not turn into that of a queue's topic. */
  private String topic() {
    if (topic == null) {
      return name;
    }
    String typed = ClientNames.of(spec).typed(topic);
    return topic.equals(name) || typed.startsWith(ResourceNames.EXCHANGE_PREFIX) ? topic : typed;
  }

  /** The attributes of a queue that a client has declared as durable, without arguments. */
  private Map<String, String> declaration(ClientNames names) {
    QueueSpec durable = new QueueSpec(names.typed(name), true, false, false, QueueArguments.NONE);
    return DeclaredQueue.attributes(names.virtualHost(), durable);
  }

  private QueueSettings allSettings() {
    QueueSettings all =
        settings.settings(ClientNames.of(spec).virtualHost()).withOrderedByKey(orderedByKey);
    // The lease of a declared queue is the timeout of its AMQP consumers.
    if (ClientNames.of(spec).hasVirtualHost() && all.leaseMillis() == null) {
      all = all.withLeaseMillis(DeclaredQueue.LEASE_MILLIS);
    }
    if (priorityMax != null) {
      all = all.withPriorityMax(priorityMax);
    }
    if (fair) {
      all = all.withFair(true);
    }
    return fairPriorities ? all.withFairPriorities(true) : all;
  }

  private void print(QueueInfo queue, boolean created) {
    String text =
        (created ? "created queue %s on topic %s: %s" : "queue %s already exists on topic %s: %s")
            .formatted(name, queue.topic(), QueueSettingOptions.describe(queue.settings()));
    QueueActions.print(
        spec,
        format,
        text,
        json -> {
          QueueJson.write(queue, json);
          json.writeBooleanField("created", created);
        });
    if (created) {
      Hints.say(
          spec, "funes produce %s hello; funes queue consume %s".formatted(queue.topic(), name));
    }
  }
}
