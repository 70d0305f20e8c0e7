package dev.funes.broker;

import dev.funes.proto.v1.ReportBackupsResponse;
import dev.funes.proto.v1.RunBackupStepRequest;
import dev.funes.proto.v1.RunBackupStepResponse;
import java.util.concurrent.CompletableFuture;

/** The calls between nodes that create a backup. They are not authorized. */
public interface BackupPeerApi {
  CompletableFuture<RunBackupStepResponse> runStep(RunBackupStepRequest request);

  ReportBackupsResponse report();
}
