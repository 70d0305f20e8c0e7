package dev.funes.raft.paths;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.raft.PeerPort;
import dev.funes.raft.RemoteLinks;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Probes the ports of a node at the same time. A node gets only handshakes until it has named its
 * entries port in a call. Thread-safe.
 */
final class SocketChecks implements PeerChecks {
  private final PortProbe probe;
  private final RemoteLinks remote;
  private final Executor threads;

  /**
   * @param threads runs each task at once
   */
  SocketChecks(PortProbe probe, RemoteLinks remote, Executor threads) {
    this.probe = probe;
    this.remote = remote;
    this.threads = threads;
  }

  @Override
  public CompletableFuture<Result> start(Request request, Consumer<PathReport> reported) {
    return completedFuture(request)
        .thenCompose(_ ->
            request.entriesPort() == 0
                ? introduce(request, reported)
                : echo(request, request.entriesPort(), reported))
        .exceptionally(_ -> new Result(Map.of(), 0, null)); // This node is shutting down.
  }

  private CompletableFuture<Result> introduce(Request request, Consumer<PathReport> reported) {
    NodeEndpoint node = request.node();
    var port = run(() -> probe.handshake(node, node.clientPort()));
    var raftPort = run(() -> probe.handshake(node, node.raftPort()));
    CompletableFuture<Result> handshakes =
        port.thenCombine(
            raftPort,
            (first, second) ->
                new Result(Map.of(PeerPort.PORT, first, PeerPort.RAFT_PORT, second), 0, null));
    return port.thenCompose(outcome ->
        outcome != ProbeOutcome.CONNECTED
            ? handshakes
            : remote
                .reaches(node.id(), Set.of())
                .thenCompose(reach ->
                    reach.entriesPort() == 0
                        ? handshakes
                        : echo(request, reach.entriesPort(), reported))
                .exceptionallyCompose(_ -> handshakes));
  }

  /**
   * A node that has just started or restarted may refuse the first attempt, and may have another
   * entries port. So a refusal counts only if it follows a report that the ports are open.
   */
  private CompletableFuture<Result> echo(
      Request request, int entriesPort, Consumer<PathReport> reported) {
    return echoOnce(request, entriesPort, reported)
        .thenCompose(first -> {
          PathReport report = first.report();
          boolean repeats =
              report != null
                  && report.portsOpen()
                  && (first.outcomes().containsValue(ProbeOutcome.REFUSED)
                      || report.entriesPort() != entriesPort);
          return report != null && repeats
              ? echoOnce(request, report.entriesPort(), reported)
              : completedFuture(first);
        });
  }

  private CompletableFuture<Result> echoOnce(
      Request request, int entriesPort, Consumer<PathReport> reported) {
    NodeEndpoint node = request.node();
    AtomicReference<@Nullable PathReport> latest = new AtomicReference<>();
    Consumer<PathReport> received = reported.andThen(latest::set);
    Map<PeerPort, ProbeOutcome> outcomes = new ConcurrentHashMap<>();
    return CompletableFuture.allOf(
            Stream.of(PeerPort.values())
                .map(port -> {
                  int number = PeerState.number(node, port, entriesPort);
                  return run(() -> probe.echo(node, number, request.alert(), received))
                      .thenAccept(outcome -> outcomes.put(port, outcome));
                })
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> new Result(outcomes, entriesPort, latest.get()));
  }

  private CompletableFuture<ProbeOutcome> run(Supplier<ProbeOutcome> task) {
    return CompletableFuture.supplyAsync(task, threads);
  }
}
