package dev.funes.server.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.QueuePeerApi;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.log.PartitionLog;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.LeaseRecordsRequest;
import dev.funes.proto.v1.LeaseRecordsResponse;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueParts;
import dev.funes.record.Compression;
import dev.funes.record.RecordBatchBuilder;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.data.DataGroup;
import dev.funes.server.FunesNode;
import dev.funes.server.NodeInternals;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;

/** Calls the engine and the Raft group of a queue's only partition, on their preferred leader. */
public final class QueueOnLeader {
  private static final long PRODUCER_ID = 1 << 30;

  final DataGroup group;
  private final PartitionId partition;
  private final QueuePeerApi engine;
  private final QueueParts parts;

  public QueueOnLeader(Collection<FunesNode> nodes, String name) {
    FunesNode any = nodes.iterator().next();
    Queue queue = NodeInternals.broker(any).queueLookup().find(name).join();
    partition = new PartitionId(queue.getTopicId(), 0);
    RaftGroupId id = any.replica().placement().raftGroupOf(partition);
    var preferred = any.replica().placement().preferredLeader(id);
    FunesNode leader =
        nodes.stream()
            .filter(node -> node.replica().self().equals(preferred))
            .findAny()
            .orElseThrow();
    group = leader.replica().dataGroup(id);
    Awaitility.await()
        .atMost(Duration.ofSeconds(90))
        .until(() -> group.leads() && group.log(partition) != null);
    engine = NodeInternals.broker(leader).queuePeers();
    parts =
        QueueParts.newBuilder()
            .setQueue(name)
            .setQueueId(queue.getQueueId())
            .setRaftGroup(id.value())
            .build();
  }

  PartitionLog log() {
    return group.log(partition);
  }

  /** Returns a call that is waiting for records. The queue must have none. */
  CompletableFuture<List<Delivery>> waitingLease() {
    var request =
        LeaseRecordsRequest.newBuilder().setParts(parts).setRecordsMax(10).setLeaseMillis(600_000);
    var waiting = engine.lease(request.clone().setWaitMillis(60_000).build());
    assertThat(engine.lease(request.build()).join().getDeliveriesList()).isEmpty();
    return waiting.thenApply(LeaseRecordsResponse::getDeliveriesList);
  }

  CompletableFuture<Outcome> append(int sequence, String value) {
    var builder = new RecordBatchBuilder(Compression.NONE, 1 << 10);
    var _ = builder.append(System.currentTimeMillis(), null, value.getBytes(UTF_8), List.of());
    ByteBuffer batch = builder.producer(PRODUCER_ID, (short) 0, sequence).build();
    return group.append(new Command.Append(partition, batch), false);
  }

  /** Delivers records one by one, and returns how many Raft entries each has taken. */
  public List<Long> entriesPerDelivery(int records) {
    List<Long> entries = new ArrayList<>();
    for (int i = 0; i < records; i++) {
      var lease = waitingLease();
      long before = group.groupState().commandIndex();
      append(i, "job-" + i).join();
      assertThat(describe(lease.join())).containsExactly(i + ":job-" + i);
      entries.add(group.rows().version(parts.getQueueId()) - before);
    }
    return entries;
  }

  /** Returns the offset and the value of each record. */
  static List<String> describe(List<Delivery> deliveries) {
    return deliveries.stream()
        .map(each ->
            each.getReceipt().getOffset() + ":" + each.getRecord().getValue().toStringUtf8())
        .toList();
  }
}
