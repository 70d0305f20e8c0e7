package dev.funes.gateway.session;

import static dev.funes.gateway.session.SessionFixtures.spec;
import static dev.funes.gateway.session.TestSession.eventually;
import static dev.funes.gateway.session.TestSession.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.funes.broker.Broker;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.RowApi;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.NodeContexts;
import dev.funes.gateway.declare.DefinitionWriter;
import dev.funes.gateway.pubsub.RowTableClient;
import dev.funes.gateway.pubsub.SharedFeeds;
import dev.funes.gateway.route.RoutingTable;
import dev.funes.proto.v1.AccessRowsRequest;
import dev.funes.proto.v1.AccessRowsResponse;
import dev.funes.proto.v1.RowTable;
import dev.funes.proto.v1.StoredSession;
import dev.funes.proto.v1.StoredSubscriptions;
import dev.funes.proto.v1.TableRow;
import dev.funes.security.Principal;
import dev.funes.server.testing.FunesCluster;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Limits on the rows of sessions and retained messages, in the cluster of another test class. */
abstract class RowLimitCases {
  private static final long GIB = 1L << 30;
  private static final int SPARE_SHARD = 1;

  private final FunesCluster cluster;
  private final int node;
  private final Broker broker;
  private final AtomicInteger writes = new AtomicInteger();
  private volatile long pretendedBytes;

  RowLimitCases(FunesCluster cluster, int node) {
    this.cluster = cluster;
    this.node = node;
    this.broker = NodeContexts.of(cluster, node).broker();
  }

  @Test
  void aUserCannotFillTheShardAndGetsItsShareBack() {
    SessionRows rows = new SessionRows(broker.rows(), 2_000);
    List<String> names =
        IntStream.range(0, 100)
            .mapToObj(i -> "share" + i)
            .filter(name -> broker.rows().shardOf(name) == 0)
            .toList();
    String adopted = names.get(0);
    String second = names.get(1);
    StoredSession anonymous = head(Principal.ANONYMOUS.name());
    assertThat(rows.change(adopted, null, anonymous, large(adopted)).join()).isTrue();
    assertThat(rows.change(adopted, anonymous, head("ann"), large(adopted)).join()).isTrue();

    assertThatThrownBy(() -> rows.change(second, null, head("ann"), large(second)).join())
        .hasMessageContaining("the sessions of a user in one raft group must not exceed 2000");
    assertThat(rows.change(names.get(2), null, head("bob"), large(names.get(2))).join()).isTrue();

    assertThat(rows.change(adopted, head("ann"), null, List.of()).join()).isTrue();
    assertThat(rows.change(second, null, head("ann"), large(second)).join()).isTrue();
  }

  @Test
  void otherMessagesCauseNoWritesAndAFullTableOnlyReplacesRetainedOnes() throws Exception {
    ListenerContext parts = NodeContexts.of(cluster, node);
    var definitions = new DefinitionWriter(broker, new RoutingTable(broker.catalog()));
    try (var client =
            new TestSession(
                cluster,
                node,
                Principal.ANONYMOUS,
                spec("", true, Duration.ZERO, Optional.empty()));
        var feeds =
            new SharedFeeds(
                withSpareShard(), NodeContexts.anonymous(broker), definitions, parts.clock())) {
      retain(client, "full.a", "first");
      Thread writer = Thread.ofVirtual().start(() -> write(feeds));
      try {
        eventually(() -> stored("full.a").contains("first"));
        int before = writes.get();
        for (int i = 0; i < 20; i++) {
          client.publish("full.other", "not retained");
        }
        // The node's own writer has not stored the offset of those either.
        assertThat(client.subscribe("full.a", 0).until("first")).containsExactly("first");
        retain(client, "full.b", "second");
        eventually(() -> stored("full.b").contains("second"));
        assertThat(writes.get() - before).isEqualTo(1);

        var greedy = new AtomicLong(GIB);
        pretendedBytes = GIB + 1;
        eventually(() ->
            feeds
                .retained("/")
                .admit(message("full.c", "new", 1, true), greedy)
                .handle((_, failure) ->
                    failure != null
                        && GatewayException.from(failure)
                            .getMessage()
                            .contains("all retained messages"))
                .join());
        feeds.retained("/").admit(message("full.a", "replaces", 1, true), greedy).join();
        feeds.retained("/").admit(message("full.c", "", 1, true), greedy).join();
        feeds.retained("/").admit(message("full.c", "not retained", 1, false), greedy).join();
        feeds.retained("/").admit(message("full.d", "modest", 1, true), new AtomicLong()).join();

        pretendedBytes = 2 * GIB;
        retain(client, "full.c", "accepted earlier");
        retain(client, "full.a", "a value that no longer fits");
        retain(client, "full.b", "2nd");
        eventually(() -> stored("full.b").contains("2nd"));
        assertThat(List.of(stored("full.a"), stored("full.c"))).containsOnly("");
      } finally {
        writer.interrupt();
        writer.join();
      }
    }
  }

  private static void write(SharedFeeds feeds) {
    while (!Thread.currentThread().isInterrupted()) {
      try {
        feeds.retainedWriter("/").run();
      } catch (InterruptedException stopped) {
        return;
      } catch (GatewayException e) {
        // Leadership has moved.
      }
    }
  }

  private static void retain(TestSession client, String key, String value) {
    client.api.publish(message(key, value, 1, true)).join();
  }

  private String stored(String key) {
    return new RowTableClient(broker.rows(), RowTable.ROW_TABLE_RETAINED)
        .get(SPARE_SHARD, List.of(ByteString.copyFromUtf8("m" + key)))
        .join()
        .getRows(0)
        .getValue()
        .toStringUtf8();
  }

  /** A broker that keeps retained messages in an unused shard, which can seem larger than it is. */
  private Broker withSpareShard() {
    RowApi rows =
        (RowApi)
            Proxy.newProxyInstance(
                RowApi.class.getClassLoader(),
                new Class<?>[] {RowApi.class},
                (_, method, arguments) ->
                    method.getName().equals("leads")
                        ? (Object) true
                        : access((AccessRowsRequest) arguments[0]));
    return (Broker)
        Proxy.newProxyInstance(
            Broker.class.getClassLoader(),
            new Class<?>[] {Broker.class},
            (_, method, arguments) ->
                method.getName().equals("rows") ? rows : method.invoke(broker, arguments));
  }

  private CompletableFuture<AccessRowsResponse> access(AccessRowsRequest request) {
    var moved = request.toBuilder().setShard(SPARE_SHARD);
    if (request.hasChange()) {
      writes.incrementAndGet();
      moved
          .getChangeBuilder()
          .setShardBytesMax(request.getChange().getShardBytesMax() - pretendedBytes);
    }
    return BrokerCalls.retryIdempotent(() -> broker.rows().access(moved.build()))
        .thenApply(response ->
            response.toBuilder().setShardBytes(response.getShardBytes() + pretendedBytes).build());
  }

  /** Connected to a node that does not exist, so that no sweeper changes it during the test. */
  private static StoredSession head(String user) {
    return StoredSession.newBuilder()
        .setPrincipal(user)
        .setHolder(user)
        .setNodeId(9)
        .setExpiryMillis(3_600_000)
        .build();
  }

  private static List<TableRow> large(String name) {
    return List.of(
        SessionRows.subscriptions(
            name, StoredSubscriptions.newBuilder().addNotes("x".repeat(1_000)).build()));
  }
}
