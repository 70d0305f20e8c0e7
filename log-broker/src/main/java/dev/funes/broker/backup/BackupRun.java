package dev.funes.broker.backup;

import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.PeerClient;
import dev.funes.broker.routing.Routing;
import dev.funes.proto.v1.BackupState;
import dev.funes.proto.v1.BackupStatus;
import dev.funes.proto.v1.RunBackupStepRequest;
import dev.funes.proto.v1.RunBackupStepResponse;
import dev.funes.proto.v1.StartBackupRequest;
import dev.funes.replication.metadata.MetadataBackup;
import dev.funes.store.ByteSource;
import dev.funes.store.backup.BackupChunks;
import dev.funes.store.backup.BackupFile;
import dev.funes.store.backup.BackupLock;
import dev.funes.store.backup.BackupManifest;
import dev.funes.store.backup.BackupStore;
import dev.funes.store.backup.PartWriter;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Coordinates one backup, on a thread of its own. Any thread may read the status. */
final class BackupRun implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(BackupRun.class);

  /** How long a Raft group may have no leader, or an uploading node may not respond. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final int PAUSES_MAX = 5;
  private static final long RETRY_MILLIS = 500;
  private static final long POLL_MILLIS = 100;

  /** What the backups of a node share. */
  record Context(
      Routing routing,
      PeerClient peers,
      LocalParts local,
      NodeStore store,
      BackupMeters meters,
      InstantSource clock,
      boolean isSecure) {
    /** True for a backup of this cluster, and not of another one that shares the store. */
    boolean isOwn(BackupManifest backup) {
      return backup.cluster().equals(routing.replica().placement().clusterId())
          && backup.clusterUuid().equals(routing.replica().view().members().uuid());
    }
  }

  private final Context context;
  private final StartBackupRequest options;
  private volatile BackupStatus status;

  BackupRun(Context context, StartBackupRequest options) {
    this.context = context;
    this.options = options;
    this.status =
        BackupStatus.newBuilder()
            .setId(BackupManifest.newId(context.clock().millis()))
            .setState(BackupState.BACKUP_STATE_RUNNING)
            .setLocation(context.store().settings().location())
            .build();
  }

  BackupStatus status() {
    return status;
  }

  static String reason(Exception e) {
    if (e instanceof InterruptedException) {
      return "the node is shutting down";
    }
    return e.getMessage() == null || e instanceof FileSystemException
        ? e.toString()
        : e.getMessage();
  }

  @Override
  public void run() {
    try {
      LOG.info("backup {} started; this node coordinates it", status.getId());
      BackupStore backups = new BackupStore(context.store().get());
      BackupManifest backup;
      try (BackupLock lock = BackupLock.toCreate(backups.store())) {
        backup = create(backups);
        backups.commit(backup, lock);
      }
      context.meters().completed(backup.timeMillis());
      update(next -> next.setState(BackupState.BACKUP_STATE_COMPLETE));
      LOG.info(
          "backup {} is complete: {} bytes, of which {} were uploaded; writes paused for up to {} ms",
          backup.id(),
          backup.sizeBytes(),
          backup.uploadedBytes(),
          status.getPausedMillis());
    } catch (IOException | InterruptedException | RuntimeException e) {
      LOG.warn("backup {} failed: {}", status.getId(), reason(e));
      context.meters().failed();
      update(next -> next.setState(BackupState.BACKUP_STATE_FAILED).setProblem(reason(e)));
    }
  }

  private BackupManifest create(BackupStore backups) throws IOException, InterruptedException {
    RunBackupStepRequest.Builder request = RunBackupStepRequest.newBuilder().setOptions(options);
    backups.list().backups().stream()
        .filter(context::isOwn)
        .forEach(backup -> request.setPreviousId(backup.id()));
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    int pauses = 0;
    while (true) {
      try (ConsistentCut cut =
          new ConsistentCut(context.routing(), context.peers(), context.local(), request.build())) {
        cut.prepare();
        pauses++;
        long timeMillis = context.clock().millis();
        long startNanos = System.nanoTime();
        MetadataBackup metadata = cut.take();
        long pausedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        update(next -> next.setPausedMillis(pausedMillis));
        return upload(backups, cut, metadata, timeMillis);
      } catch (BrokerException e) {
        if (!isTransient(e) || pauses == PAUSES_MAX || System.nanoTime() - deadline > 0) {
          throw e;
        }
        LOG.debug("backup {}: repeating the capture", status.getId(), e);
      }
      Thread.sleep(RETRY_MILLIS);
    }
  }

  private BackupManifest upload(
      BackupStore backups, ConsistentCut cut, MetadataBackup metadata, long timeMillis)
      throws IOException, InterruptedException {
    List<RunBackupStepResponse> groups = awaitUploads(cut);
    byte[] bytes = metadata.encode();
    update(next -> next.setTotalBytes(next.getTotalBytes() + bytes.length));
    PartWriter writer =
        new PartWriter(
            new BackupChunks(backups.store(), 0),
            "",
            PartWriter.Reuse.NONE,
            (done, uploaded) ->
                update(next ->
                    next.setDoneBytes(next.getDoneBytes() + done)
                        .setUploadedBytes(next.getUploadedBytes() + uploaded)));
    String identity = context.isSecure ? MetadataBackup.SECURE : "";
    writer.add(MetadataBackup.FILE, identity, bytes.length, ByteSource.of(bytes));
    List<BackupFile> parts = new ArrayList<>(List.of(writer.finish()));
    groups.forEach(
        each -> parts.add(PartWriter.part(each.getListBytes(), each.getListChunksList())));
    return new BackupManifest(
            status.getId(),
            cluster(),
            timeMillis,
            metadata.featureLevel(),
            metadata.topicCount(),
            metadata.partitionCount(),
            status.getTotalBytes(),
            status.getUploadedBytes(),
            parts)
        .withClusterUuid(metadata.members().uuid());
  }

  private List<RunBackupStepResponse> awaitUploads(ConsistentCut cut)
      throws IOException, InterruptedException {
    long respondedNanos = System.nanoTime();
    while (true) {
      List<RunBackupStepResponse> groups;
      try {
        groups = cut.upload();
      } catch (BrokerException e) {
        if (!isTransient(e) || System.nanoTime() - respondedNanos > PATIENCE.toNanos()) {
          throw new IOException(e.getMessage(), e);
        }
        Thread.sleep(RETRY_MILLIS);
        continue;
      }
      respondedNanos = System.nanoTime();
      report(groups);
      if (groups.stream().allMatch(each -> each.getListChunksCount() > 0)) {
        return groups;
      }
      Thread.sleep(POLL_MILLIS + 5L * groups.size());
    }
  }

  private void report(List<RunBackupStepResponse> groups) throws IOException {
    update(next ->
        next.setTotalBytes(sum(groups, RunBackupStepResponse::getTotalBytes))
            .setDoneBytes(sum(groups, RunBackupStepResponse::getDoneBytes))
            .setUploadedBytes(sum(groups, RunBackupStepResponse::getUploadedBytes)));
    for (int i = 0; i < groups.size(); i++) {
      if (!groups.get(i).getProblem().isEmpty()) {
        throw new IOException("raft group " + (i + 1) + ": " + groups.get(i).getProblem());
      }
    }
  }

  private static long sum(
      List<RunBackupStepResponse> groups, ToLongFunction<RunBackupStepResponse> figure) {
    return groups.stream().mapToLong(figure).sum();
  }

  private static boolean isTransient(BrokerException e) {
    return e.error().code() != ErrorCode.INVALID_ARGUMENT;
  }

  private String cluster() {
    return context.routing().replica().placement().clusterId();
  }

  private void update(UnaryOperator<BackupStatus.Builder> change) {
    BackupStatus.Builder next = status.toBuilder();
    status = change.apply(next).build();
  }
}
