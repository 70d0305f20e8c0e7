package dev.funes.server.grpc.service;

import dev.funes.broker.BackupApi;
import dev.funes.proto.v1.BackupServiceGrpc;
import dev.funes.proto.v1.DescribeBackupRequest;
import dev.funes.proto.v1.DescribeBackupResponse;
import dev.funes.proto.v1.StartBackupRequest;
import dev.funes.proto.v1.StartBackupResponse;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;

/** Serves {@link BackupApi}. */
final class BackupService extends BackupServiceGrpc.BackupServiceImplBase {
  private final BackupApi backups;
  private final UnaryResponder unary;

  BackupService(BackupApi backups, UnaryResponder unary) {
    this.backups = backups;
    this.unary = unary;
  }

  @Override
  public void startBackup(
      StartBackupRequest request, StreamObserver<StartBackupResponse> responses) {
    unary.call(responses, false, context -> backups.start(context, request));
  }

  @Override
  public void describeBackup(
      DescribeBackupRequest request, StreamObserver<DescribeBackupResponse> responses) {
    unary.call(responses, false, context -> backups.describe(context, request));
  }
}
