package dev.funes.cli.consume;

import dev.funes.client.Assignor;
import dev.funes.client.Delivery;
import dev.funes.client.GroupOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The group membership options of {@code consume -g}. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class MemberOptions {
  @Option(
      names = "--instance-id",
      paramLabel = "ID",
      description =
          "With -g: a stable member identity, so that restarting the process does not"
              + " reassign its partitions.")
  private @Nullable String instanceId;

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description = "With -g: the zone of this consumer, used by --assignor rack.")
  private @Nullable String zone;

  @Option(
      names = "--assignor",
      paramLabel = "HOW",
      description =
          "With -g: the partition assignment strategy, one of ${COMPLETION-CANDIDATES}. The"
              + " group uses the strategy of its oldest member. Default: BALANCED.")
  private @Nullable Assignor assignor;

  /** True if any of the options was given. */
  boolean isGiven() {
    return instanceId != null || zone != null || assignor != null;
  }

  /** Uses manual commits, so that the command commits only after it has printed the records. */
  GroupOptions options() {
    return GroupOptions.builder()
        .instanceId(instanceId == null ? "" : instanceId)
        .zone(zone == null ? "" : zone)
        .assignor(assignor == null ? Assignor.BALANCED : assignor)
        .clientId("funes consume, pid " + ProcessHandle.current().pid())
        .delivery(Delivery.MANUAL)
        .build();
  }
}
