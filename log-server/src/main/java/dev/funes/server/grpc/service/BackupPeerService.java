package dev.funes.server.grpc.service;

import dev.funes.broker.BackupPeerApi;
import dev.funes.proto.v1.BackupPeerServiceGrpc;
import dev.funes.proto.v1.ReportBackupsRequest;
import dev.funes.proto.v1.ReportBackupsResponse;
import dev.funes.proto.v1.RunBackupStepRequest;
import dev.funes.proto.v1.RunBackupStepResponse;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/** Serves {@link BackupPeerApi}. */
final class BackupPeerService extends BackupPeerServiceGrpc.BackupPeerServiceImplBase {
  private final BackupPeerApi backups;
  private final UnaryResponder unary;

  BackupPeerService(BackupPeerApi backups, UnaryResponder unary) {
    this.backups = backups;
    this.unary = unary;
  }

  @Override
  public void runBackupStep(
      RunBackupStepRequest request, StreamObserver<RunBackupStepResponse> responses) {
    unary.respond(responses, () -> backups.runStep(request));
  }

  @Override
  public void reportBackups(
      ReportBackupsRequest request, StreamObserver<ReportBackupsResponse> responses) {
    unary.respond(responses, () -> CompletableFuture.completedFuture(backups.report()));
  }
}
