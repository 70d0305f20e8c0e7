package dev.funes.broker;

import dev.funes.proto.v1.DescribeBackupRequest;
import dev.funes.proto.v1.DescribeBackupResponse;
import dev.funes.proto.v1.StartBackupRequest;
import dev.funes.proto.v1.StartBackupResponse;
import java.util.concurrent.CompletableFuture;

/** Creates backups. {@code backup.proto} describes the messages. */
public interface BackupApi {
  CompletableFuture<StartBackupResponse> start(RequestContext context, StartBackupRequest request);

  CompletableFuture<DescribeBackupResponse> describe(
      RequestContext context, DescribeBackupRequest request);

  CompletableFuture<BackupOverview> overview(RequestContext context);
}
