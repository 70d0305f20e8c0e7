package dev.funes.chaos.scenario;

import dev.funes.chaos.workload.OptionalWorkload;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The options that add workloads to a run. */
final class ExtraOptions {
  @Option(
      names = "--compaction",
      description = "Also write keyed records and tombstones to compacted topics.")
  private boolean compaction;

  @Option(
      names = "--transactions",
      description = "Also run transactions, and groups that copy their records exactly once.")
  private boolean transactions;

  @Option(
      names = "--queues",
      description = "Also run work queues, with native and AMQP clients. Not with --secure.")
  private boolean queues;

  @Option(
      names = "--transfers",
      description = "Also move messages between queues in transactions. Not with --secure.")
  private boolean transfers;

  @Option(
      names = "--resends",
      description =
          "Also run AMQP and HTTP writers that resend to queues with deduplication. Not with --secure or --from.")
  private boolean resends;

  @Option(
      names = "--mqtt",
      description = "Also run MQTT clients with QoS 1 and 2. Not with --secure.")
  private boolean mqtt;

  @Option(
      names = "--sqs",
      description = "Also run a standard and a FIFO SQS queue. Not with --secure.")
  private boolean sqs;

  @Option(names = "--tiering", description = "Also write and replay a tiered topic.")
  private boolean tiering;

  @Option(names = "--backups", description = "Also take backups, and restore them at the end.")
  private boolean backups;

  @Option(
      names = "--failing-store",
      description = "Make the object store fail and lose objects. Implies --tiering.")
  private boolean failingStore;

  @Option(
      names = "--all-workloads",
      description = "Run all workloads together. They saturate two CPU cores; see --cpu-percent.")
  private boolean all;

  Set<OptionalWorkload> chosen() {
    Set<OptionalWorkload> chosen = EnumSet.allOf(OptionalWorkload.class);
    chosen.removeIf(extra -> !all && !isGiven(extra));
    return chosen;
  }

  /** True if the workload was chosen by its own option. */
  private boolean isGiven(OptionalWorkload extra) {
    return switch (extra) {
      case COMPACTION -> compaction;
      case TRANSACTIONS -> transactions;
      case QUEUES -> queues;
      case TRANSFERS -> transfers;
      case RESENDS -> resends;
      case MQTT -> mqtt;
      case SQS -> sqs;
      case TIERING -> tiering || failingStore;
      case BACKUPS -> backups;
      case FAILING_STORE -> failingStore;
    };
  }

  /** The options that choose these workloads, each after a space. */
  static String repeat(Set<OptionalWorkload> chosen) {
    return chosen.size() == OptionalWorkload.values().length
        ? " --all-workloads"
        : chosen.stream().map(extra -> " " + extra.option()).collect(Collectors.joining());
  }
}
