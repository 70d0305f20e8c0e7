package dev.funes.broker.access;

import dev.funes.broker.BackupApi;
import dev.funes.broker.BackupOverview;
import dev.funes.broker.RequestContext;
import dev.funes.proto.v1.DescribeBackupRequest;
import dev.funes.proto.v1.DescribeBackupResponse;
import dev.funes.proto.v1.StartBackupRequest;
import dev.funes.proto.v1.StartBackupResponse;
import dev.funes.security.Operation;
import java.util.concurrent.CompletableFuture;

/**
 * Authorizes {@link BackupApi}. Describing also needs ALTER, because a problem may name a topic.
 */
record AuthorizedBackups(BackupApi backups, AccessGuard guard) implements BackupApi {
  private static final RequiredPermission ALTER = RequiredPermission.onCluster(Operation.ALTER);

  @Override
  public CompletableFuture<StartBackupResponse> start(
      RequestContext context, StartBackupRequest request) {
    return guard.change(
        context, ALTER, AuditedChange.of(request), () -> backups.start(context, request));
  }

  @Override
  public CompletableFuture<DescribeBackupResponse> describe(
      RequestContext context, DescribeBackupRequest request) {
    return guard.call(context, ALTER, () -> backups.describe(context, request));
  }

  @Override
  public CompletableFuture<BackupOverview> overview(RequestContext context) {
    return guard.call(
        context, RequiredPermission.onCluster(Operation.DESCRIBE), () -> backups.overview(context));
  }
}
