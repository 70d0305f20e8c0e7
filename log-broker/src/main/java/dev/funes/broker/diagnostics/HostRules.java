package dev.funes.broker.diagnostics;

import dev.funes.broker.metrics.StartupCacheUse;
import dev.funes.proto.v1.Finding;
import dev.funes.proto.v1.FsyncProbe;
import dev.funes.proto.v1.HostReport;
import dev.funes.proto.v1.PortProbe;
import dev.funes.proto.v1.Severity;
import dev.funes.replication.disk.DiskReserve;
import dev.funes.replication.disk.ProcessLimits;
import dev.funes.units.Amounts;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Evaluates the disk, the clock and the limits of a host. Each method adds one finding. */
final class HostRules {
  static final String FSYNC_ADVICE =
      "Use a local SSD that other programs do not keep busy, at least for the Raft logs (raft-data).";
  static final String DISK_ADVICE = "Enlarge the disk, or shorten the retention of large topics.";

  private static final double FSYNC_WARNING_MILLIS = 20;
  private static final double FSYNC_PROBLEM_MILLIS = 500;
  private static final double SKEW_WARNING_MILLIS = 500;
  private static final double SKEW_PROBLEM_MILLIS = 30_000;
  private static final double OPEN_FILES_SHARE_MAX = 0.9;
  private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");

  private HostRules() {}

  static void fsync(FsyncProbe probe, FindingCollector findings) {
    if (!probe.getFailure().isEmpty()) {
      findings
          .problem(
              "fsync",
              "A test write in %s failed: %s.".formatted(probe.getDirectory(), probe.getFailure()))
          .advice(
              "Check that the disk works, and that the node's user may write to the directory.");
    } else if (IN_MEMORY.contains(probe.getFileSystem())) {
      findings
          .warning(
              "fsync",
              "%s is on %s, so a reboot loses its data."
                  .formatted(probe.getDirectory(), probe.getFileSystem()))
          .advice("Move the directory to a disk.");
    } else {
      Severity severity =
          severity(probe.getMedianMillis(), FSYNC_WARNING_MILLIS, FSYNC_PROBLEM_MILLIS);
      String text =
          "Median %s, slowest %s, in %s (%s)."
              .formatted(
                  Amounts.duration(probe.getMedianMillis()),
                  Amounts.duration(probe.getMaxMillis()),
                  probe.getDirectory(),
                  probe.getFileSystem());
      findings
          .add(severity, "fsync", text)
          .advice(
              severity == Severity.SEVERITY_OK
                  ? ""
                  : "Every write waits for an fsync. " + FSYNC_ADVICE)
          .with(FindingFigures.millis("median", probe.getMedianMillis()))
          .with(FindingFigures.millis("slowest", probe.getMaxMillis()));
    }
  }

  /** Only the skew that the round trip cannot account for counts. */
  static void clock(ClockOffset offset, int referenceNode, FindingCollector findings) {
    double skew = Math.abs(offset.millis());
    Severity severity =
        severity(skew - offset.uncertaintyMillis(), SKEW_WARNING_MILLIS, SKEW_PROBLEM_MILLIS);
    String text =
        "%s %s node %d, give or take %s."
            .formatted(
                Amounts.duration(skew),
                offset.millis() < 0 ? "behind" : "ahead of",
                referenceNode,
                Amounts.duration(offset.uncertaintyMillis()));
    findings
        .add(severity, "clock", text)
        .advice(
            severity == Severity.SEVERITY_OK
                ? ""
                : "Synchronize the clocks with NTP. The cluster corrects for one wrong clock, but not for a majority of them.")
        .with(FindingFigures.millis("offset", offset.millis()))
        .with(FindingFigures.millis("uncertainty", offset.uncertaintyMillis()));
  }

  static void clusterTime(List<String> warnings, FindingCollector findings) {
    for (String warning : warnings) {
      findings.warning("cluster-time", FindingPhrases.capitalized(warning) + ".");
    }
  }

  static void openFiles(HostReport report, FindingCollector findings) {
    long limit = report.getOpenFilesMax();
    List<String> shortages =
        new ProcessLimits(limit, Long.MAX_VALUE).shortages(report.getPartitionCount());
    String text =
        report.getOpenFiles() == 0
            ? "The limit is %s.".formatted(Amounts.count(limit))
            : "%s of %s in use."
                .formatted(Amounts.count(report.getOpenFiles()), Amounts.count(limit));
    String advice = "Raise the limit with LimitNOFILE in the systemd unit, or with ulimit -n.";
    FindingCollector.Draft finding;
    if (report.getOpenFiles() > OPEN_FILES_SHARE_MAX * limit) {
      finding = findings.problem("open-files", text).advice(advice);
    } else if (!shortages.isEmpty()) {
      finding =
          findings
              .warning("open-files", FindingPhrases.capitalized(shortages.getFirst()) + ".")
              .advice(advice);
    } else {
      finding = findings.ok("open-files", text);
    }
    finding.with(FindingFigures.count("limit", limit));
  }

  static void mappings(HostReport report, FindingCollector findings) {
    long limit = report.getMappingsMax();
    List<String> shortages =
        new ProcessLimits(Long.MAX_VALUE, limit).shortages(report.getPartitionCount());
    FindingCollector.Draft finding =
        shortages.isEmpty()
            ? findings.ok("mappings", "vm.max_map_count is %s.".formatted(Amounts.count(limit)))
            : findings
                .warning("mappings", FindingPhrases.capitalized(shortages.getFirst()) + ".")
                .advice("Raise vm.max_map_count with sysctl.");
    finding.with(FindingFigures.count("limit", limit));
  }

  /** Returns no finding for an embedded node, which no cache can fit. */
  static Optional<Finding> startupCache(StartupCacheUse use) {
    FindingCollector findings = new FindingCollector();
    switch (use) {
      case USED -> findings.ok("startup-cache", use.text());
      case MISSING, REJECTED ->
          findings.warning("startup-cache", use.text()).advice(StartupCacheUse.REMEDY);
      case EMBEDDED -> {}
    }
    return findings.list().stream().findFirst();
  }

  /** The total is 0 if it is unknown. */
  static void disk(DiskReserve.State disk, long totalBytes, FindingCollector findings) {
    String text =
        "%s free, with a reserve of %s."
            .formatted(Amounts.bytes(disk.freeBytes()), Amounts.bytes(disk.reserveBytes()));
    FindingCollector.Draft finding;
    if (disk.isShort()) {
      finding = findings.problem("disk", text + " New records are rejected.").advice(DISK_ADVICE);
    } else if (isDiskLow(disk.freeBytes(), disk.reserveBytes(), totalBytes)) {
      finding = findings.warning("disk", text + " The disk is nearly full.").advice(DISK_ADVICE);
    } else {
      finding = findings.ok("disk", text);
    }
    finding
        .with(FindingFigures.bytes("free", disk.freeBytes()))
        .with(FindingFigures.bytes("reserve", disk.reserveBytes()));
  }

  /** True if less than twice the reserve, or less than 5 % of the disk, is free. */
  static boolean isDiskLow(long freeBytes, long reserveBytes, long totalBytes) {
    return freeBytes / 2 < reserveBytes || freeBytes < totalBytes / 20;
  }

  static String failure(PortProbe probe) {
    return "%s %s (%s)".formatted(probe.getName(), probe.getAddress(), probe.getFailure());
  }

  private static Severity severity(double value, double warning, double problem) {
    if (value > problem) {
      return Severity.SEVERITY_PROBLEM;
    }
    return value > warning ? Severity.SEVERITY_WARNING : Severity.SEVERITY_OK;
  }

  /** Takes the warnings of a node that has security. */
  static void security(List<String> warnings, FindingCollector findings) {
    for (String warning : warnings) {
      findings.warning("security", FindingPhrases.capitalized(warning) + ".");
    }
    if (warnings.isEmpty()) {
      findings.ok(
          "security", "The certificates have every advertised name, and none expires soon.");
    }
  }
}
