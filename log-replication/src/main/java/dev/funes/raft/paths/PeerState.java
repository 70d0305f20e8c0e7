package dev.funes.raft.paths;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.raft.PathFailure;
import dev.funes.raft.PeerPath;
import dev.funes.raft.PeerPort;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What the checks of one other node have found. Guarded by the {@link PathMonitor}. */
final class PeerState {
  static final long NEVER = Long.MIN_VALUE / 2;

  /** One port of a busy node may be silent for a moment while another responds. */
  private static final int SILENT_CHECKS_MIN = 3;

  /** A check that takes longer may be about to find a broken path. */
  private static final long LATE_MILLIS = 400;

  /** Longer than the interval between checks while any path is broken. */
  private static final long OUTDATED_MILLIS = 8_000;

  /** A path that works again after a shorter time may only be losing packets. */
  private static final long BRIEF_FAULT_MILLIS_MAX = 10_000;

  private static final long UNSTEADY_MILLIS = 30_000;

  private final Map<PeerPort, Long> brokenSinceMillis = new EnumMap<>(PeerPort.class);
  private long briefFaultMillis = NEVER;
  private long earlierBriefFaultMillis = NEVER;
  private final Map<PeerPort, Integer> silentChecks = new EnumMap<>(PeerPort.class);
  private long checkedMillis = NEVER;

  NodeEndpoint endpoint;
  List<PeerPath> paths = List.of();

  /** 0 if it is unknown. */
  int entriesPort;

  /** Null if the node responded on no port. */
  @Nullable PathReport report;

  @Nullable CompletableFuture<Void> inFlight;

  /** Counts the checks, so that the result of an abandoned one is ignored. */
  long checkNumber;

  long startedMillis = NEVER;
  long symptomMillis = NEVER;
  boolean isSuspected;
  boolean callsFail;
  boolean isSilent;

  /** The node accepted connections, but responded on none. */
  boolean isPaused;

  PeerState(NodeEndpoint endpoint) {
    this.endpoint = endpoint;
  }

  static int number(NodeEndpoint node, PeerPort port, int entriesPort) {
    return switch (port) {
      case PORT -> node.clientPort();
      case RAFT_PORT -> node.raftPort();
      case ENTRIES_PORT -> entriesPort;
    };
  }

  void record(PeerChecks.Result result) {
    checkedMillis = startedMillis;
    report = result.report();
    List<PeerPath> found = new ArrayList<>();
    for (PeerPort port : PeerPort.values()) {
      ProbeOutcome outcome = result.outcomes().get(port);
      if (outcome != null) {
        int number = number(endpoint, port, result.entriesPort());
        found.add(new PeerPath(endpoint.id(), port, number, failure(port, outcome)));
      }
    }
    paths = List.copyOf(found);
    paths.forEach(this::time);
    isPaused = report == null && result.outcomes().containsValue(ProbeOutcome.SILENT);
    if (report != null) {
      entriesPort = report.entriesPort();
    } else if (!hasBrokenPath() && !isPaused) {
      entriesPort = 0; // The process is gone, and the next one may have another port.
    }
  }

  private void time(PeerPath path) {
    if (path.isBroken()) {
      brokenSinceMillis.putIfAbsent(path.port(), checkedMillis);
      return;
    }
    Long since = brokenSinceMillis.remove(path.port());
    if (since != null
        && checkedMillis - since <= BRIEF_FAULT_MILLIS_MAX
        && briefFaultMillis != checkedMillis) {
      earlierBriefFaultMillis = briefFaultMillis;
      briefFaultMillis = checkedMillis;
    }
  }

  /**
   * True after two brief faults. On a network that loses packets everywhere, any path looks good or
   * bad for a moment.
   */
  boolean isUnsteady(long nowMillis) {
    return nowMillis - earlierBriefFaultMillis < UNSTEADY_MILLIS;
  }

  /** A node that is stopped or paused has no broken path: it shows the same on every port. */
  private @Nullable PathFailure failure(PeerPort port, ProbeOutcome outcome) {
    boolean runs = report != null && report.portsOpen();
    int silent =
        runs && outcome == ProbeOutcome.SILENT ? silentChecks.getOrDefault(port, 0) + 1 : 0;
    silentChecks.put(port, silent);
    return switch (outcome) {
      case ECHOED, CONNECTED, INCONCLUSIVE -> null;
      case NO_RESPONSE -> PathFailure.NO_RESPONSE;
      case UNKNOWN_HOST -> PathFailure.UNKNOWN_HOST;
      case LARGE_PACKETS_LOST -> PathFailure.LARGE_PACKETS_LOST;
      case REFUSED -> runs ? PathFailure.REFUSED : null;
      case SILENT -> silent >= SILENT_CHECKS_MIN ? PathFailure.NO_DATA : null;
    };
  }

  boolean hasBrokenPath() {
    for (PeerPath path : paths) {
      if (path.isBroken()) {
        return true;
      }
    }
    return false;
  }

  /** True while a port is silent, but not yet for long enough to count as broken. */
  boolean hasSilentPort() {
    return silentChecks.containsValue(1) || silentChecks.containsValue(2);
  }

  Set<PeerPort> brokenPorts() {
    return paths.stream()
        .filter(PeerPath::isBroken)
        .map(PeerPath::port)
        .collect(Collectors.toSet());
  }

  @Nullable PathFailure failureOf(PeerPort port) {
    return paths.stream()
        .filter(path -> path.port() == port)
        .findFirst()
        .map(PeerPath::failure)
        .orElse(null);
  }

  /** The nodes to which the other node has reported a broken path. */
  Set<NodeId> unreached() {
    return report == null ? Set.of() : report.broken().keySet();
  }

  boolean isChecked() {
    return checkedMillis != NEVER;
  }

  boolean isOutdated(long nowMillis) {
    return nowMillis - checkedMillis > OUTDATED_MILLIS;
  }

  /** A check of a node with a known fault is always late, which says nothing new. */
  boolean isLate(long nowMillis) {
    return inFlight != null && nowMillis - startedMillis > LATE_MILLIS && wasWorking();
  }

  boolean wasWorking() {
    return report != null && !hasBrokenPath();
  }

  boolean serves() {
    return report != null && report.serves();
  }
}
