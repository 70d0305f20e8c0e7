package dev.funes.broker.log;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.FetchRange;
import dev.funes.broker.FetchResult;
import dev.funes.broker.PollSpec;
import dev.funes.broker.routing.HiddenBatches;
import dev.funes.broker.routing.TopicResolver;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.log.BatchLocation;
import dev.funes.log.PartitionLog;
import dev.funes.record.Marker;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.node.Replica;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** One partition of a {@link LongPoll}. Only the thread that runs the poll calls it. */
final class PolledPartition {
  private static final BrokerError NOT_LEADER =
      BrokerErrors.of(ErrorCode.NOT_LEADER, "this node does not lead the partition");

  private static final FetchResult.Batches NO_BATCHES =
      new FetchResult.Batches(ByteBuffer.allocate(0).asReadOnlyBuffer());

  private final Replica replica;
  private final FetchRange range;
  private final int bytesMax;
  private final PollSpec poll;
  private final Runnable wake;
  private @Nullable PartitionReader reader;
  private @Nullable DataGroup group;
  private @Nullable PartitionId partition;

  /** Set when the partition cannot be read. */
  private @Nullable FetchResult problem;

  private int availableBytes;
  private boolean full;

  PolledPartition(
      Replica replica, PollSpec.Partition spec, PollSpec poll, Consumer<PolledPartition> onAppend) {
    this.poll = poll;
    this.replica = replica;
    this.range =
        new FetchRange(
            spec.topic(), spec.partition(), spec.offset(), FetchRange.NO_END, spec.topicId());
    this.bytesMax = Math.max(0, spec.bytesMax());
    this.wake = () -> onAppend.accept(this);
  }

  /**
   * Finds the local replica.
   *
   * @return the partition's Raft group if the offset is out of range. That may be because this node
   *     is behind without knowing it, so the caller passes a read barrier and calls {@link #reopen}
   */
  @Nullable RaftGroupId open() {
    Topic topic = replica.view().topic(range.topic());
    if (topic == null || TopicResolver.isRecreated(topic, range.topicId())) {
      return fail(BrokerErrors.unknownTopic(range.topic()));
    }
    if (!topic.hasPartition(range.partition())) {
      return fail(
          BrokerErrors.unknownPartition(range.topic(), range.partition(), topic.partitionCount()));
    }
    PartitionId id = topic.partition(range.partition());
    DataGroup found = replica.dataGroup(replica.placement().raftGroupOf(id));
    // After a barrier on another Raft group, this replica could still be behind.
    if (found == null || !serves(found, id) || (group != null && !group.equals(found))) {
      return fail(NOT_LEADER);
    }
    group = found;
    partition = id;
    reader =
        new PartitionReader(
            replica, range, id, poll.isolation(), wake, _ -> null, RecordSelection.all());
    PartitionLog log = found.log(id); // Null until the first append.
    if (log == null
        ? range.offset() == 0
        : range.offset() >= log.logStartOffset() && range.offset() <= log.endOffset()) {
      return null;
    }
    if (!serves(found, id)) {
      return fail(NOT_LEADER); // The log may have moved away meanwhile.
    }
    problem = reader.outOfRange();
    return found.id();
  }

  /** Checks the offset again after a read barrier, which may have failed. */
  void reopen(boolean confirmed) {
    problem = null;
    var _ = confirmed ? open() : fail(NOT_LEADER);
  }

  /** Checks what could be read, without copying it. Returns how many more bytes that is now. */
  int check() {
    PartitionReader open = readable();
    if (open == null) {
      return 0;
    }
    int before = availableBytes;
    problem =
        readPastFillers(
            open,
            bytesMax,
            batches -> {
              availableBytes = batches.bytes().remaining();
              full = batches.nextOffset() < open.readableEnd();
              return null;
            });
    if (problem == null && poll.endMarker() == PollSpec.EndMarker.IN_GAP && endsInGap(open)) {
      availableBytes = Marker.BYTES;
    }
    return availableBytes - before;
  }

  /** True if waiting cannot add to the result: it is an error, or ends at a limit or a segment. */
  boolean isComplete() {
    return problem != null || full;
  }

  /**
   * Returns the result, with batches of up to the given size.
   *
   * @param atLeastOne true to return the first batch even if it is larger
   * @param admits decides whether such a batch may be returned now, by its size
   */
  FetchResult read(int responseBytesLeft, boolean atLeastOne, IntPredicate admits) {
    PartitionReader open = readable();
    int limit = Math.min(bytesMax, responseBytesLeft);
    if (open == null || (limit <= 0 && !atLeastOne)) {
      return withoutBatches();
    }
    FetchResult result =
        readPastFillers(
            open,
            limit,
            batches -> {
              int size = batches.bytes().remaining();
              boolean fits = size <= limit || (atLeastOne && admits.test(size));
              HiddenBatches hidden = fits ? open.hidden(batches) : null;
              return hidden == null
                  ? null
                  : open.result(
                      content(batches, hidden),
                      hidden.aborted(),
                      batches.location().lastAppendMillis());
            });
    if (result == null && endsInGap(open) && (atLeastOne || limit >= Marker.BYTES)) {
      return open.result(endMarker(open.offset()));
    }
    return result == null ? withoutBatches() : result;
  }

  /** Like {@link PartitionReader#read}, but the consumer gets at least one batch with records. */
  private static @Nullable FetchResult readPastFillers(
      PartitionReader open,
      int bytesMax,
      Function<PartitionLog.Fetch.Batches, @Nullable FetchResult> consumer) {
    while (true) {
      long before = open.offset();
      FetchResult result =
          open.read(
              bytesMax,
              batches -> {
                if (!FillerRemoval.hasOnlyFillers(batches)) {
                  return consumer.apply(batches);
                }
                open.skipTo(batches.nextOffset());
                return null;
              });
      if (open.offset() == before) {
        return result;
      }
    }
  }

  private boolean endsInGap(PartitionReader open) {
    return open.offset() > range.offset() && open.offset() >= open.readableEnd();
  }

  private FetchResult.Batches endMarker(long end) {
    return switch (poll.endMarker()) {
      case NONE -> NO_BATCHES;
      case IN_GAP -> new FetchResult.Batches(Marker.placeholder(end - 1));
      case BEFORE_GAP ->
          range.offset() == 0
              ? NO_BATCHES
              : new FetchResult.Batches(Marker.placeholder(range.offset() - 1, end));
    };
  }

  private FetchResult.Content content(PartitionLog.Fetch.Batches batches, HiddenBatches hidden) {
    ByteBuffer withoutFillers = FillerRemoval.copyWithoutFillers(batches, poll.buffers());
    if (withoutFillers != null) {
      return new FetchResult.Batches(withoutFillers);
    }
    int size = batches.bytes().remaining();
    if (!poll.fromFiles() || size < PollSpec.FILE_BYTES_MIN || !batches.location().mayKeepOpen()) {
      // The mapping may close before the listener has written the response.
      return new FetchResult.Batches(poll.buffers().apply(size).put(batches.bytes()).flip());
    }
    BatchLocation location = batches.location();
    long records =
        hidden.mayExist() || location.mayBeSparse()
            ? new FetchResult.Batches(batches.bytes()).recordCount()
            : batches.nextOffset() - batches.firstOffset();
    return new FetchResult.FileBatches(location.open(), location.position(), size, (int) records);
  }

  FetchResult withoutBatches() {
    if (problem != null) {
      return problem;
    }
    return reader == null ? FetchResult.failed(range, NOT_LEADER) : reader.result(NO_BATCHES);
  }

  void close() {
    if (reader != null) {
      reader.close();
    }
  }

  private @Nullable PartitionReader readable() {
    if (problem == null && (group == null || partition == null || !serves(group, partition))) {
      var _ = fail(NOT_LEADER);
    }
    return problem == null ? reader : null;
  }

  /** An isolated follower loses its leader, and must then send its clients elsewhere. */
  private boolean serves(DataGroup local, PartitionId id) {
    if (local.moves().isClosed(id) || !replica.placement().raftGroupOf(id).equals(local.id())) {
      return false;
    }
    if (local.leads() || !poll.fromFollower() || replica.monitor().health().hasSlowDisk()) {
      return local.leads();
    }
    return replica.isHere(local.id()) && local.leader() != null;
  }

  private @Nullable RaftGroupId fail(BrokerError error) {
    problem = FetchResult.failed(range, error);
    return null;
  }
}
