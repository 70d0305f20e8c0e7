package dev.funes.broker.rows;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.funes.broker.AuditLog;
import dev.funes.broker.Authorizer;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.HolderApi;
import dev.funes.broker.RequestContext;
import dev.funes.broker.RowApi;
import dev.funes.broker.SessionApi;
import dev.funes.broker.SessionKeys;
import dev.funes.cluster.NodeId;
import dev.funes.proto.v1.AccessRowsRequest;
import dev.funes.proto.v1.AccessRowsResponse;
import dev.funes.proto.v1.DeleteSessionRequest;
import dev.funes.proto.v1.DeleteSessionResponse;
import dev.funes.proto.v1.ListSessionsRequest;
import dev.funes.proto.v1.ListSessionsResponse;
import dev.funes.proto.v1.RowTable;
import dev.funes.proto.v1.SessionSummary;
import dev.funes.proto.v1.StoredSession;
import dev.funes.proto.v1.TableRow;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Lets operators list and delete the sessions that the gateway stores. Thread-safe. */
public final class SessionOperations implements SessionApi {
  /** Every row counts more than 64 bytes, so a page has fewer than 1,000. */
  private static final int PAGE_BYTES_MAX = 64_000;

  private static final int CLIENT_ID_BYTES_MAX = 255;
  private static final int DELETE_ATTEMPTS_MAX = 20;

  /** The names of sessions without a client id start with a zero byte. */
  private static final ByteString FIRST = SessionKeys.key(SessionKeys.HEAD, "\1");

  private static final ByteString END = SessionKeys.key((char) (SessionKeys.HEAD + 1), "");

  private final RowApi rows;
  private final HolderApi holders;
  private final Authorizer authorizer;
  private final AuditLog audit;

  public SessionOperations(RowApi rows, HolderApi holders, Authorizer authorizer, AuditLog audit) {
    this.rows = rows;
    this.holders = holders;
    this.authorizer = authorizer;
    this.audit = audit;
  }

  @Override
  public CompletableFuture<ListSessionsResponse> list(
      RequestContext context, ListSessionsRequest request) {
    String after = request.getAfterClientId();
    return authorizer
        .require(context, Operation.DESCRIBE, Resource.CLUSTER)
        .thenCompose(
            _ ->
                after.isEmpty()
                    ? page(0, FIRST)
                    : page(
                        rows.shardOf(after),
                        SessionKeys.key(
                            SessionKeys.HEAD, checked("after_client_id", after) + "\0")));
  }

  @Override
  public CompletableFuture<DeleteSessionResponse> delete(
      RequestContext context, DeleteSessionRequest request) {
    return authorizer
        .require(context, Operation.ALTER, Resource.CLUSTER)
        .thenApply(_ -> checked("client_id", request.getClientId()))
        .thenCompose(
            name ->
                delete(name, DELETE_ATTEMPTS_MAX)
                    .whenComplete(
                        (_, failure) ->
                            audit.adminCall(
                                context,
                                "DeleteSession",
                                Resource.CLUSTER,
                                name,
                                failure == null ? "ok" : BrokerErrors.from(failure).code().name())))
        .thenApply(deleted -> DeleteSessionResponse.newBuilder().setDeleted(deleted).build());
  }

  /** Deletes first, so that a client that reconnects at once gets a new session. */
  private CompletableFuture<Boolean> delete(String name, int attempts) {
    int shard = rows.shardOf(name);
    var get = AccessRowsRequest.Get.newBuilder().addKeys(SessionKeys.key(SessionKeys.HEAD, name));
    return rows.access(request(shard).setGet(get).build())
        .thenCompose(
            found -> {
              if (!found.getRows(0).hasValue()) {
                return completedFuture(false);
              }
              if (attempts == 0) {
                throw new BrokerException(
                    BrokerErrors.unavailable("the session keeps changing; try again"));
              }
              StoredSession head = parse(found.getRows(0));
              return rows.access(
                      request(shard)
                          .setChange(SessionKeys.change(name, head, null, List.of()))
                          .build())
                  .thenCompose(
                      changed ->
                          changed.getResult() == AccessRowsResponse.Result.DONE
                              ? disconnect(head)
                              : delete(name, attempts - 1));
            });
  }

  /** A node that misses the request closes the connection when it next checks its sessions. */
  private CompletableFuture<Boolean> disconnect(StoredSession head) {
    return head.hasNodeId()
        ? holders.recall(new NodeId(head.getNodeId()), head.getHolder()).handle((_, _) -> true)
        : completedFuture(true);
  }

  private CompletableFuture<ListSessionsResponse> page(int shard, ByteString from) {
    var scan =
        AccessRowsRequest.Scan.newBuilder().setFrom(from).setTo(END).setBytesMax(PAGE_BYTES_MAX);
    return rows.access(request(shard).setScan(scan).build())
        .thenCompose(
            found ->
                found.getRowsCount() == 0 && shard + 1 < rows.shardCount()
                    ? page(shard + 1, FIRST)
                    : completedFuture(
                        ListSessionsResponse.newBuilder()
                            .addAllSessions(
                                found.getRowsList().stream()
                                    .map(SessionOperations::summary)
                                    .toList())
                            .build()));
  }

  private static SessionSummary summary(TableRow row) {
    StoredSession head = parse(row);
    var summary =
        SessionSummary.newBuilder()
            .setClientIdBytes(row.getKey().substring(1))
            .setUser(head.getPrincipal())
            .setExpiryMillis(head.getExpiryMillis())
            .setHasWill(head.hasWillDelayMillis());
    return (head.hasNodeId()
            ? summary.setNodeId(head.getNodeId())
            : summary.setDisconnectedAtMillis(head.getDisconnectedAtMillis()))
        .build();
  }

  private static String checked(String field, String clientId) {
    if (clientId.isEmpty()
        || clientId.charAt(0) == 0
        || ByteString.copyFromUtf8(clientId).size() > CLIENT_ID_BYTES_MAX) {
      throw new BrokerException(
          BrokerErrors.invalid(
              field, "a client id must be text of 1 to " + CLIENT_ID_BYTES_MAX + " bytes"));
    }
    return clientId;
  }

  private static StoredSession parse(TableRow row) {
    try {
      return StoredSession.parseFrom(row.getValue());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("expected a valid session row", e);
    }
  }

  private static AccessRowsRequest.Builder request(int shard) {
    return AccessRowsRequest.newBuilder().setTable(RowTable.ROW_TABLE_SESSIONS).setShard(shard);
  }
}
