package dev.funes.broker.backup;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.BackupApi;
import dev.funes.broker.BackupOverview;
import dev.funes.broker.BackupPeerApi;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.PeerClient;
import dev.funes.broker.RequestContext;
import dev.funes.broker.routing.Routing;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.concurrent.Pacer;
import dev.funes.concurrent.Scheduler;
import dev.funes.proto.v1.BackupState;
import dev.funes.proto.v1.BackupStatus;
import dev.funes.proto.v1.DescribeBackupRequest;
import dev.funes.proto.v1.DescribeBackupResponse;
import dev.funes.proto.v1.ReportBackupsRequest;
import dev.funes.proto.v1.ReportBackupsResponse;
import dev.funes.proto.v1.RunBackupStepRequest;
import dev.funes.proto.v1.RunBackupStepResponse;
import dev.funes.proto.v1.StartBackupRequest;
import dev.funes.proto.v1.StartBackupResponse;
import dev.funes.store.StoreSettings;
import dev.funes.store.backup.BackupManifest;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts backups and reports their progress. A backup lives in the memory of the node that received
 * its request, so the other nodes ask for it. Thread-safe.
 */
public final class Backups implements BackupApi, BackupPeerApi, AutoCloseable {
  private static final int UPLOADS_MAX = 2;
  private static final int REMEMBERED_MAX = 16;
  private static final int REPORT_MILLIS_MAX = 2_000;
  private static final long RATE_MIN = 1_024;

  private final BackupRun.Context context;
  private final LastBackup last;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(
          Thread.ofPlatform().daemon().name("funes-backup-", 0).factory());
  private final Deque<BackupRun> runs = new ArrayDeque<>(); // guarded by this

  /**
   * Creates the backups of one node.
   *
   * @param settings null if the node has no object store
   */
  public Backups(
      Routing routing,
      PeerClient peers,
      @Nullable StoreSettings settings,
      MeterRegistry registry,
      InstantSource clock,
      boolean isSecure) {
    NodeStore store = new NodeStore(routing.replica().self(), settings);
    BackupMeters meters = new BackupMeters(registry, store.isConfigured());
    var shared =
        new LocalPart.Shared(
            store,
            threads,
            new Semaphore(UPLOADS_MAX),
            new ReentrantLock(),
            // Each backup has its own rate. The burst covers the time that an upload takes.
            new Pacer(Pacer.NO_LIMIT, Duration.ofMillis(500)),
            meters);
    LocalParts local = new LocalParts(routing.replica(), shared);
    this.context = new BackupRun.Context(routing, peers, local, store, meters, clock, isSecure);
    this.last = new LastBackup(context, threads);
  }

  /** Call it before the node accepts requests. */
  public void startTasks(Scheduler timer) throws IOException {
    context.local().deleteLeftovers();
    timer.every("discard idle backup parts", 10_000, context.local()::discardIdle);
  }

  @Override
  public CompletableFuture<StartBackupResponse> start(
      RequestContext caller, StartBackupRequest request) {
    long rate = request.getBytesPerSecond();
    if (rate != 0 && rate < RATE_MIN) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "bytes_per_second",
              "bytes_per_second must be 0 or at least %d, was %d".formatted(RATE_MIN, rate)));
    }
    var _ = context.store().settings();
    return find(Backups::isRunning)
        .thenApply(running -> running.map(Backups::joined).orElseGet(() -> startHere(request)));
  }

  private synchronized StartBackupResponse startHere(StartBackupRequest request) {
    if (!runs.isEmpty() && isRunning(runs.getLast().status())) {
      return joined(runs.getLast().status());
    }
    BackupRun run = new BackupRun(context, request);
    StartBackupResponse response =
        StartBackupResponse.newBuilder().setBackup(run.status()).setStarted(true).build();
    threads.execute(run);
    runs.add(run);
    if (runs.size() > REMEMBERED_MAX) {
      runs.removeFirst();
    }
    return response;
  }

  @Override
  public CompletableFuture<DescribeBackupResponse> describe(
      RequestContext caller, DescribeBackupRequest request) {
    String id = request.getId();
    if (!BackupManifest.isId(id)) {
      throw new BrokerException(
          BrokerErrors.invalid("id", "id must be such as 20260131-235900-3fa9"));
    }
    return find(backup -> backup.getId().equals(id))
        .thenApply(found ->
            DescribeBackupResponse.newBuilder()
                .setBackup(found.orElseThrow(() -> unknown(id)))
                .build());
  }

  @Override
  public CompletableFuture<BackupOverview> overview(RequestContext caller) {
    if (!context.store().isConfigured()) {
      return completedFuture(new BackupOverview(false, null, null, null));
    }
    var known = completedFuture(report().getBackupsList().stream());
    for (NodeEndpoint node : context.routing().replica().placement().nodes()) {
      if (!context.routing().leaders().isSelf(node.id())) {
        known =
            known.thenCombine(
                ask(node.id()).exceptionally(_ -> List.of()).thenApply(List::stream),
                Stream::concat);
      }
    }
    return known.thenCompose(all -> last.overview(all.toList()));
  }

  @Override
  public CompletableFuture<RunBackupStepResponse> runStep(RunBackupStepRequest request) {
    return context.local().run(request);
  }

  @Override
  public synchronized ReportBackupsResponse report() {
    return ReportBackupsResponse.newBuilder()
        .addAllBackups(runs.stream().map(BackupRun::status).toList())
        .build();
  }

  /** Completes with the first match on any node that responds. */
  private CompletableFuture<Optional<BackupStatus>> find(Predicate<BackupStatus> wanted) {
    Optional<BackupStatus> own = report().getBackupsList().stream().filter(wanted).findAny();
    return own.isPresent() ? completedFuture(own) : askOthers(wanted);
  }

  private CompletableFuture<Optional<BackupStatus>> askOthers(Predicate<BackupStatus> wanted) {
    CompletableFuture<Optional<BackupStatus>> found = new CompletableFuture<>();
    CompletableFuture<?>[] calls =
        context.routing().replica().placement().nodes().stream()
            .filter(node -> !context.routing().leaders().isSelf(node.id()))
            .map(node ->
                ask(node.id())
                    .thenAccept(all ->
                        all.stream()
                            .filter(wanted)
                            .forEach(match -> found.complete(Optional.of(match)))))
            .toArray(CompletableFuture<?>[]::new);
    var _ = CompletableFuture.allOf(calls).whenComplete((_, _) -> found.complete(Optional.empty()));
    return found;
  }

  private CompletableFuture<List<BackupStatus>> ask(NodeId node) {
    return context
        .peers()
        .callDetached(
            node,
            ReportBackupsRequest.getDefaultInstance(),
            ReportBackupsResponse.class,
            REPORT_MILLIS_MAX,
            BrokerErrors::unavailable)
        .thenApply(ReportBackupsResponse::getBackupsList);
  }

  static boolean isRunning(BackupStatus backup) {
    return backup.getState() == BackupState.BACKUP_STATE_RUNNING;
  }

  private static StartBackupResponse joined(BackupStatus running) {
    return StartBackupResponse.newBuilder().setBackup(running).build();
  }

  private static BrokerException unknown(String id) {
    return new BrokerException(
        BrokerErrors.unavailable(
            "no running node knows backup "
                + id
                + "; the node that coordinated it may have stopped"));
  }

  @Override
  public void close() {
    context.local().discardAll();
    threads.shutdownNow();
    try {
      var _ = threads.awaitTermination(3, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    context.store().close();
  }
}
