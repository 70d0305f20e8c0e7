package dev.funes.broker.metrics;

import dev.funes.broker.mirror.MirrorMarks;
import dev.funes.cluster.Catalog;
import dev.funes.proto.v1.Mirror;
import dev.funes.proto.v1.MirrorReport;
import dev.funes.proto.v1.MirrorState;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.stream.Collectors;

/** The progress that copiers have reported. One thread at a time updates the meters. */
final class MirrorMeters {
  /** Limits the series. Mirrors that need attention come first, and then those that lag most. */
  private static final int TOPICS_MAX = 1_000;

  private final MeterRows<MirrorReport> rows;
  private final InstantSource clock;

  MirrorMeters(MeterRegistry registry, InstantSource clock) {
    this.clock = clock;
    this.rows =
        new MeterRows<MirrorReport>(registry)
            .gauge(
                "mirror.lag.offsets",
                "Offsets of the source that are not copied yet",
                MirrorReport::getLag)
            .gauge(
                "mirror.stopped.partitions",
                "Partitions that cannot be copied",
                MirrorReport::getStoppedPartitions)
            .gauge(
                "mirror.report.age.seconds",
                "Time since a copier last reported",
                report -> Math.max(0, clock.millis() - report.getTimeMillis()) / 1e3);
  }

  void update(Catalog catalog) {
    rows.update(
        MirrorMarks.all(catalog, clock.millis())
            .sorted(
                Comparator.comparing(
                        (Mirror each) -> each.getState() == MirrorState.MIRROR_STATE_COPYING)
                    .thenComparingLong(each -> -each.getReport().getLag()))
            .limit(TOPICS_MAX)
            .collect(
                Collectors.toMap(each -> Tags.of("topic", each.getTopic()), Mirror::getReport)));
  }
}
