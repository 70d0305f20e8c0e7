package dev.funes.broker.backup;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.RunBackupStepRequest;
import dev.funes.proto.v1.RunBackupStepResponse;
import dev.funes.replication.backup.GroupCapture;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.disk.DirectoryOperations;
import dev.funes.replication.node.Replica;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Runs the steps of backups for the Raft groups that this node leads. Thread-safe. */
final class LocalParts {
  /** A coordinator that has not asked for this long is gone. */
  private static final long IDLE_SECONDS_MAX = 60;

  private record Key(String attempt, int raftGroup) {}

  private final Replica replica;
  private final LocalPart.Shared shared;
  private final Path directory;
  private final RunBackupStepResponse done;
  private final Map<Key, LocalPart> parts = new ConcurrentHashMap<>();

  LocalParts(Replica replica, LocalPart.Shared shared) {
    this.replica = replica;
    this.shared = shared;
    this.directory = replica.dataDirectory().resolve("backup.tmp");
    this.done = RunBackupStepResponse.newBuilder().setNodeId(replica.self().value()).build();
  }

  void deleteLeftovers() throws IOException {
    DirectoryOperations.deleteTree(directory);
  }

  CompletableFuture<RunBackupStepResponse> run(RunBackupStepRequest request) {
    if (request.getRaftGroup() < 1) {
      throw new BrokerException(BrokerErrors.invalid("raft_group", "raft_group must be 1 or more"));
    }
    Key key = new Key(request.getAttempt(), request.getRaftGroup());
    return switch (request.getStep()) {
      case STEP_PREPARE -> {
        var _ = shared.store().settings();
        yield led(key).readBarrier().thenApply(_ -> done);
      }
      case STEP_CAPTURE -> capture(key);
      case STEP_CONFIRM -> part(key).capture().confirm().thenApply(this::confirmed);
      case STEP_UPLOAD -> completedFuture(part(key).upload(request));
      case STEP_DISCARD -> {
        discard(key);
        yield completedFuture(done);
      }
      case STEP_UNSPECIFIED, UNRECOGNIZED ->
          throw new BrokerException(BrokerErrors.invalid("step", "step is unknown"));
    };
  }

  void discardIdle() {
    parts.forEach((key, part) -> {
      if (part.idleNanos() > TimeUnit.SECONDS.toNanos(IDLE_SECONDS_MAX)) {
        discard(key);
      }
    });
  }

  void discardAll() {
    parts.keySet().forEach(this::discard);
  }

  private CompletableFuture<RunBackupStepResponse> capture(Key key) {
    GroupCapture capture = new GroupCapture(led(key), directory.resolve("" + UUID.randomUUID()));
    if (parts.putIfAbsent(key, new LocalPart(capture, shared)) != null) {
      throw unavailable("the raft group was already captured");
    }
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            capture.take();
            return done;
          } catch (IOException | InterruptedException e) {
            discard(key);
            throw unavailable(BackupRun.reason(e));
          }
        },
        shared.threads());
  }

  private RunBackupStepResponse confirmed(boolean unchanged) {
    if (!unchanged) {
      throw unavailable(
          "it changed during the capture, because leadership moved or the pause exceeded %d ms"
              .formatted(GroupCapture.PAUSE_MILLIS_MAX));
    }
    return done;
  }

  private void discard(Key key) {
    LocalPart part = parts.remove(key);
    if (part != null) {
      part.discard();
    }
  }

  private DataGroup led(Key key) {
    RaftGroupId id = new RaftGroupId(key.raftGroup());
    DataGroup group = replica.dataGroup(id);
    if (group == null || !group.leads()) {
      throw new BrokerException(
          BrokerErrors.notLeader(replica.placement(), group == null ? null : group.leader()));
    }
    return group;
  }

  private LocalPart part(Key key) {
    LocalPart part = parts.get(key);
    if (part == null) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "attempt", "node " + replica.self() + " restarted or discarded its capture"));
    }
    return part;
  }

  private static BrokerException unavailable(String message) {
    return new BrokerException(BrokerErrors.unavailable(message));
  }
}
