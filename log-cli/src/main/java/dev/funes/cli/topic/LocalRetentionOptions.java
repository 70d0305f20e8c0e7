package dev.funes.cli.topic;

import dev.funes.client.LocalRetention;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The limits of tiered storage, as options of create and alter. */
final class LocalRetentionOptions {
  @Option(
      names = "--local-retention",
      paramLabel = "DURATION",
      description =
          "How long records stay on the nodes, such as 1h or forever. Older ones are kept in the object store only, until --retention deletes them. Default for a new topic: forever.")
  private @Nullable String time;

  @Option(
      names = "--local-retention-bytes",
      paramLabel = "SIZE",
      description =
          "Like --local-retention, for the size of each partition, such as 10GiB or unbounded. Default for a new topic: unbounded.")
  private @Nullable String size;

  /** Returns the given limits. Omitted ones stay unset. */
  LocalRetention given() {
    LocalRetention local = LocalRetention.DEFAULTS;
    if (time != null) {
      local = local.withMillis(TopicSettingOptions.millisOrForever("--local-retention", time));
    }
    if (size != null) {
      local =
          local.withBytes(TopicSettingOptions.bytesOrUnbounded("--local-retention-bytes", size));
    }
    return local;
  }
}
