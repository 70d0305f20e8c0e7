package dev.funes.broker;

import dev.funes.proto.v1.AccessRowsRequest;
import dev.funes.proto.v1.AccessRowsResponse;
import java.util.concurrent.CompletableFuture;

/** The calls that other nodes make for {@link RowApi}. {@code row.proto} describes them. */
public interface RowPeerApi {
  CompletableFuture<AccessRowsResponse> accessHere(AccessRowsRequest request);
}
