package dev.funes.broker;

import dev.funes.proto.v1.ApplyMoveStepRequest;
import dev.funes.proto.v1.ApplyMoveStepResponse;
import dev.funes.proto.v1.DecideMoveRequest;
import dev.funes.proto.v1.DecideMoveResponse;
import dev.funes.proto.v1.ReportMoveRequest;
import dev.funes.proto.v1.ReportMoveResponse;
import java.util.concurrent.CompletableFuture;

/** What other nodes ask of this one during the move of a partition. */
public interface MovePeerApi {
  CompletableFuture<ApplyMoveStepResponse> applyHere(ApplyMoveStepRequest request);

  CompletableFuture<DecideMoveResponse> decideHere(DecideMoveRequest request);

  ReportMoveResponse reportHere(ReportMoveRequest request);
}
