package dev.funes.cli.topic;

import static java.util.Objects.requireNonNullElse;

import dev.funes.cli.common.OptionValues;
import dev.funes.cli.common.SizeConverter;
import dev.funes.cli.format.SizeFormat;
import dev.funes.cli.format.TimeFormat;
import dev.funes.client.TopicSettings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The settings of a topic, as options of create and alter. */
final class TopicSettingOptions {
  private static final String FOREVER = "forever";
  private static final String UNBOUNDED = "unbounded";
  private static final long NO_BOUND = -1;

  @Option(
      names = "--retention",
      paramLabel = "DURATION",
      description =
          "How long to retain records, such as 12h, 30d or forever. Default for a new"
              + " topic: 7d.")
  private @Nullable String retention;

  @Option(
      names = "--retention-bytes",
      paramLabel = "SIZE",
      description =
          "Size to retain per partition, such as 10GiB or unbounded. Default for a new"
              + " topic: unbounded.")
  private @Nullable String retentionBytes;

  @Option(
      names = "--segment-bytes",
      paramLabel = "SIZE",
      converter = SizeConverter.class,
      description =
          "Segment file size, 1MiB to 1GiB; capped at a quarter of --retention-bytes."
              + " Default for a new topic: 256MiB, or 64MiB with --compact.")
  private @Nullable Long segmentBytes;

  @Option(
      names = "--segment-age",
      paramLabel = "DURATION",
      description =
          "Age at which a segment is rolled even if it is not full; capped at a tenth of"
              + " --retention. Default for a new topic: 7d.")
  private @Nullable String segmentAge;

  /** Returns the given settings. Omitted ones stay unset. */
  TopicSettings settings() {
    return new TopicSettings(
        retention == null ? null : Long.valueOf(millisOrForever("--retention", retention)),
        retentionBytes == null
            ? null
            : Long.valueOf(bytesOrUnbounded("--retention-bytes", retentionBytes)),
        segmentBytes,
        segmentAge == null ? null : millis("--segment-age", segmentAge));
  }

  /** True if the settings give a retention time or size other than forever and unbounded. */
  static boolean limitsRetention(TopicSettings settings) {
    return requireNonNullElse(settings.retentionMillis(), NO_BOUND) != NO_BOUND
        || requireNonNullElse(settings.retentionBytes(), NO_BOUND) != NO_BOUND;
  }

  /** The settings with no limit for a retention time or size that they do not give. */
  static TopicSettings withoutOtherLimits(TopicSettings settings) {
    return settings
        .withRetentionMillis(requireNonNullElse(settings.retentionMillis(), NO_BOUND))
        .withRetentionBytes(requireNonNullElse(settings.retentionBytes(), NO_BOUND));
  }

  static long bytesOrUnbounded(String option, String text) {
    return text.equals(UNBOUNDED) ? NO_BOUND : OptionValues.parse(option, text, SizeFormat::parse);
  }

  static long millisOrForever(String option, String text) {
    return text.equals(FOREVER) ? NO_BOUND : millis(option, text);
  }

  static long millis(String option, String text) {
    return OptionValues.parse(option, text, TimeFormat::parseDuration).toMillis();
  }

  /** Formats the settings with the names of their options. */
  static String describe(TopicSettings settings) {
    return "retention %s, retention-bytes %s, segment-bytes %s, segment-age %s"
        .formatted(
            duration(settings.retentionMillis()),
            size(settings.retentionBytes()),
            size(settings.segmentBytes()),
            duration(settings.segmentMillis()));
  }

  static String duration(@Nullable Long millis) {
    return millis == null ? "-" : millis < 0 ? FOREVER : TimeFormat.printDuration(millis);
  }

  static String size(@Nullable Long bytes) {
    return bytes == null ? "-" : bytes < 0 ? UNBOUNDED : SizeFormat.print(bytes);
  }
}
