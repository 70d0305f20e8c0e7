package dev.funes.cli.mirror;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DataLossOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.Impact;
import dev.funes.client.MirrorInfo;
import dev.funes.client.ProposedChange;
import dev.funes.mirror.MirrorScope;
import dev.funes.mirror.MirrorTarget;
import dev.funes.mirror.Promotion;
import dev.funes.mirror.PromotionGap;
import dev.funes.replication.backup.OffsetGap;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
    name = "promote",
    description = {
      "Make mirrors writable. This cannot be undone.",
      "Stop the source's producers and consumers first. The command fences the copiers and copies the final group offsets. It promotes nothing if a selected topic, group, subject or rule is missing or different."
    },
    footer = {
      "%nExamples:",
      "  funes mirror promote --from-kafka kafka:9092 --topics orders",
      "  funes mirror promote --force"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class PromoteCommand implements Callable<Integer> {
  private static final String RISKS =
      """
      Without the source, nothing can be checked. Each partition is a prefix of its source, but:
      - The lag above is missing, and so is what the source accepted after the last copy.
      - A transaction may be torn: some of its records are here, and others are not.
      - Group offsets may be older or newer than the output that their consumers wrote, so work may repeat or be missing.
      - The newest topics, partitions and schemas may be missing.\
      """;

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private MirrorSourceOptions from;
  @Mixin private DataLossOption dataLoss;

  @Option(
      names = "--force",
      description = "Promote without comparing with the source, because it is gone.")
  private boolean force;

  @Option(
      names = "--offset-gap",
      paramLabel = "COUNT",
      description =
          "With --force, the offsets that each partition leaves unused, so that no consumer skips"
              + " new records. 0 is for a copy that no client of the source will use. Default:"
              + " 1000000000, plus the lag, plus 100000 for each second since the last copy.")
  private @Nullable Long offsetGap;

  @Option(
      names = "--without-schemas",
      description = "Promote records that look encoded with a schema that this cluster lacks.")
  private boolean withoutSchemas;

  private boolean checksFrames;

  @Override
  public Integer call() throws IOException {
    if (!force && !from.hasAddress()) {
      throw new ParameterException(
          spec.commandLine(), "give --from-kafka, or --force if the source is gone");
    }
    if (offsetGap != null && (!force || offsetGap < 0 || offsetGap > OffsetGap.OFFSETS_MAX)) {
      throw new ParameterException(
          spec.commandLine(),
          force
              ? "--offset-gap must be 0 to " + OffsetGap.OFFSETS_MAX + ", was " + offsetGap
              : "--offset-gap requires --force");
    }
    PrintWriter err = spec.commandLine().getErr();
    var progress = new CopyProgressPrinter(err);
    try (Admin admin = connection.admin()) {
      var target = new MirrorTarget(connection.config().build(), admin);
      var promotion = new Promotion(target, new Output(admin, progress));
      if (force) {
        List<MirrorInfo> mirrors = from.mirrors(target);
        MirrorStatusCommand.print(mirrors, err);
        err.println(RISKS);
        err.flush();
        promotion.force(mirrors, from.topics(), gap(mirrors, admin));
      } else {
        try (MirrorScope scope = from.open(connection, target)) {
          checksFrames = scope.registry() == null && !withoutSchemas;
          promotion.promote(scope);
        }
      }
    } finally {
      progress.clear();
    }
    return ExitCode.OK;
  }

  private @Nullable PromotionGap gap(List<MirrorInfo> mirrors, Admin admin) {
    if (mirrors.isEmpty() || (offsetGap != null && offsetGap == 0)) {
      return null;
    }
    Instant now = admin.clusterTime();
    Map<MirrorInfo, Long> offsets = new HashMap<>();
    int schemaIds = 0;
    for (MirrorInfo mirror : mirrors) {
      OffsetGap gap =
          offsetGap == null
              ? OffsetGap.forAge(Duration.between(mirror.reported(), now).toMillis())
              : new OffsetGap(offsetGap);
      offsets.put(mirror, gap.offsets() + (offsetGap == null ? mirror.lag() : 0));
      schemaIds = Math.max(schemaIds, gap.ids());
    }
    return new PromotionGap(offsets, schemaIds);
  }

  private final class Output implements Promotion.Listener {
    private final Admin admin;
    private final CopyProgressPrinter progress;

    Output(Admin admin, CopyProgressPrinter progress) {
      this.admin = admin;
      this.progress = progress;
    }

    @Override
    public void notice(String text) {
      progress.notice(text);
    }

    @Override
    public void compared(long bytes) {
      progress.add(bytes);
    }

    @Override
    public void approve(List<MirrorInfo> mirrors) {
      progress.clear();
      List<String> topics = mirrors.stream().map(MirrorInfo::topic).toList();
      if (checksFrames) {
        topics.forEach(new FramedRecords(connection.config().build(), admin)::requireDecodable);
      }
      Impact impact = admin.assess(topics.stream().map(ProposedChange::promoteMirror).toList());
      dataLoss.check(impact, spec.commandLine().getErr());
    }

    @Override
    public void promoted(String topic) {
      progress.clear();
      spec.commandLine().getOut().println("promoted topic " + topic);
      spec.commandLine().getOut().flush();
    }
  }
}
