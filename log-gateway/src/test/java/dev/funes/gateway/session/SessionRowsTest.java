package dev.funes.gateway.session;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.broker.RowApi;
import dev.funes.proto.v1.AccessRowsRequest;
import dev.funes.proto.v1.AccessRowsResponse;
import dev.funes.proto.v1.AccessRowsResponse.Result;
import dev.funes.proto.v1.StoredSession;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Test;

class SessionRowsTest {
  private final StoredSession clean = StoredSession.newBuilder().setNodeId(1).build();
  private final StoredSession persistent = clean.toBuilder().setExpiryMillis(1).build();

  @Test
  void aFullShardRejectsOnlyNewPersistentSessions() {
    SessionRows rows = shardOf(SessionRows.SHARD_BYTES_MAX);

    assertThatThrownBy(() -> rows.change("a", null, persistent, List.of()).join())
        .hasMessageContaining("must not exceed");
    assertThat(rows.change("a", null, clean, List.of()).join()).isTrue();
    assertThat(rows.change("a", persistent, persistent, List.of()).join()).isTrue();
  }

  @Test
  void aSessionCanAlwaysDisconnectAndEnd() {
    SessionRows rows = shardOf(4 * SessionRows.SHARD_BYTES_MAX);
    StoredSession offline = persistent.toBuilder().clearNodeId().build();

    assertThatThrownBy(() -> rows.change("a", null, clean, List.of()).join())
        .hasMessageContaining("must not exceed");
    assertThat(rows.change("a", persistent, offline, List.of()).join()).isTrue();
    assertThat(rows.change("a", offline, null, List.of()).join()).isTrue();
  }

  /** A shard of this size, which every change makes larger. */
  private static SessionRows shardOf(long bytes) {
    return new SessionRows(
        (RowApi)
            Proxy.newProxyInstance(
                RowApi.class.getClassLoader(),
                new Class<?>[] {RowApi.class},
                (_, _, arguments) -> {
                  if (!(arguments[0] instanceof AccessRowsRequest request)) {
                    return 0;
                  }
                  boolean fits = bytes < request.getChange().getShardBytesMax();
                  return completedFuture(
                      AccessRowsResponse.newBuilder()
                          .setResult(fits ? Result.DONE : Result.FULL)
                          .build());
                }));
  }
}
