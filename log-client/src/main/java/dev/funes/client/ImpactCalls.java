package dev.funes.client;

import dev.funes.proto.v1.AssessChangesRequest;
import dev.funes.proto.v1.ImpactServiceGrpc;
import java.util.List;

/** The {@link Admin} request that assesses changes. Thread-safe; calls block. */
record ImpactCalls(UnaryCalls calls) {
  Impact assess(List<ProposedChange> changes) {
    var request = AssessChangesRequest.newBuilder();
    changes.forEach(change -> request.addChanges(change.message));
    return new Impact(calls.callSlow(ImpactServiceGrpc.getAssessChangesMethod(), request.build()));
  }
}
