package dev.funes.server.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.filter.Filter;
import dev.funes.filter.FilterCostException;
import dev.funes.log.Damage;
import dev.funes.log.LogScrub;
import dev.funes.log.PartitionLog;
import dev.funes.proto.v1.EndReached;
import dev.funes.proto.v1.Error;
import dev.funes.proto.v1.ErrorCode;
import dev.funes.proto.v1.FetchFormat;
import dev.funes.proto.v1.FetchPartition;
import dev.funes.proto.v1.FetchResponse;
import dev.funes.proto.v1.FilterProgress;
import dev.funes.proto.v1.OffsetOutOfRange;
import dev.funes.proto.v1.RecordList;
import dev.funes.record.InvalidBatchException;
import dev.funes.record.RecordBatch;
import dev.funes.replication.node.Replica;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One partition of a Fetch stream that is read from the replica on this node. One thread at a time
 * uses it: the pump of its stream.
 */
final class PartitionReader {
  static final Error MOVED = Errors.unavailable("the replica of the partition has left this node");

  private final Replica replica;
  private final FetchPartition asked;
  private final PartitionId id;
  private final Runnable wake;
  private long offset;
  private long until;
  private final Elsewhere elsewhere;
  private @Nullable PartitionLog log;
  private @Nullable Rest rest;
  private boolean done;

  /** The offset at which what was read made no sense, and everything is checked again. */
  private long doubted = -1;

  /** Who has other replicas of a partition; null when nobody has, or may be asked. */
  @FunctionalInterface
  interface Elsewhere {
    @Nullable NodeId node(PartitionId id);
  }

  /** What is left of a partition, and where it can be had. */
  record Rest(NodeId node, FetchPartition partition) {}

  /**
   * @param until where to stop, exclusive; {@link Long#MAX_VALUE} to go on for ever
   * @param wake called on the apply thread when there may be more
   * @param elsewhere where to read on when the replica here is damaged or gone
   */
  PartitionReader(
      Replica replica,
      FetchPartition asked,
      PartitionId id,
      long until,
      Runnable wake,
      Elsewhere elsewhere) {
    this.replica = replica;
    this.asked = asked;
    this.id = id;
    this.offset = asked.getOffset();
    this.until = until;
    this.wake = wake;
    this.elsewhere = elsewhere;
  }

  boolean isDone() {
    return done;
  }

  /** No further than here, although the log may grow. */
  void stopAt(long endOffset) {
    until = Math.min(until, endOffset);
  }

  /** What another node is to go on with where this one has ended; null when there is nothing. */
  @Nullable Rest rest() {
    return rest;
  }

  /** Its last word: the partition cannot be read. */
  FetchResponse fail(Error error) {
    return last(response().setError(error));
  }

  FetchResponse outOfRange() {
    return last(response().setOutOfRange(OffsetOutOfRange.newBuilder().setRequestedOffset(offset)));
  }

  /**
   * The next piece; null when there is none now.
   *
   * @param filter of plain records; null: all
   */
  @Nullable FetchResponse next(int bytesMax, FetchFormat format, @Nullable Filter filter) {
    if (offset >= until) {
      return last(response().setEndReached(EndReached.newBuilder().setNextOffset(offset)));
    }
    if (replica.view().topic(id.topicId()) == null && isDeleted()) {
      return fail(Errors.unknownTopic(asked.getTopic()));
    }
    PartitionLog open = openLog();
    if (open == null) {
      // Not made yet: its creation wakes the stream. Or its raft group went to other nodes.
      return isHere() ? null : goOnElsewhere(MOVED);
    }
    try {
      return next(open.fetch(offset, bytesMax), bytesMax, format, filter);
    } catch (IllegalStateException closed) {
      if (replica.log(id) != null) {
        if (!open.isClosed()) {
          wake.run(); // Only a segment has gone: what is left can be read at once.
        }
        return null; // Else a newer copy takes its place, and wakes the stream.
      }
      return isHere()
          ? fail(Errors.unknownTopic(asked.getTopic())) // dropped while it was read
          : goOnElsewhere(MOVED);
    } catch (UncheckedIOException e) {
      new LogScrub(open).distrust(); // The next look at it is a careful one.
      replica.scrubber().suspect(id, open, offset);
      return goOnElsewhere(
          Errors.unavailable("the replica here cannot be read: " + e.getMessage()));
    }
  }

  /** Lets go of the log. */
  void close() {
    done = true;
    if (log != null) {
      log.removeListener(wake);
      log = null;
    }
  }

  private @Nullable FetchResponse next(
      PartitionLog.Fetch fetch, int bytesMax, FetchFormat format, @Nullable Filter filter) {
    return switch (fetch) {
      case PartitionLog.Fetch.Batches(long _, ByteBuffer bytes, long nextOffset) ->
          format == FetchFormat.FETCH_FORMAT_RECORDS
              ? records(bytes, nextOffset, bytesMax, filter)
              : batches(bytes, nextOffset);
      case PartitionLog.Fetch.AtEnd _ -> null;
      // The offset is within the leader's log, or the stream would not have come to here.
      case PartitionLog.Fetch.BeyondEnd _ -> null;
      case PartitionLog.Fetch.BelowStart _ -> outOfRange();
      case PartitionLog.Fetch.Damaged(Damage damage) -> passOn(damage);
    };
  }

  /** Nobody gets damaged batches: another replica has the right ones, or will, when it is asked. */
  private @Nullable FetchResponse passOn(Damage damage) {
    if (log != null) {
      replica.scrubber().suspect(id, log, damage.offset());
    }
    return goOnElsewhere(Errors.damaged(damage));
  }

  /**
   * Another replica has the rest.
   *
   * @param problem what to say when there is none
   */
  private @Nullable FetchResponse goOnElsewhere(Error problem) {
    NodeId node = elsewhere.node(id);
    if (node == null) {
      return fail(problem);
    }
    FetchPartition.Builder left = asked.toBuilder().setOffset(offset);
    if (until != Long.MAX_VALUE) {
      left.setUntilOffset(until);
    }
    rest = new Rest(node, left.build());
    close();
    return null;
  }

  private FetchResponse batches(ByteBuffer bytes, long nextOffset) {
    ByteBuffer wanted = nextOffset <= until ? bytes : before(bytes, until);
    // Protobuf copies what is not on the heap: gRPC may write it out whenever it likes.
    ByteString batches = UnsafeByteOperations.unsafeWrap(wanted);
    FetchResponse response = response().setBatches(batches).build();
    offset = nextOffset;
    return response;
  }

  /**
   * Decodes as much as fills a response, and goes on within the batch the next time: what is small
   * in the log may be a thousand times as large here.
   */
  private @Nullable FetchResponse records(
      ByteBuffer bytes, long nextOffset, int bytesMax, @Nullable Filter filter) {
    RecordChunk piece =
        new RecordChunk(
            new RecordChunk.Wanted(asked.getTopic(), asked.getPartition(), offset, until, filter),
            bytesMax,
            System::nanoTime);
    long reached = nextOffset;
    try {
      for (RecordBatch batch : RecordBatch.split(bytes)) {
        batch.forEachWhile(RecordBatch.UNCOMPRESSED_BYTES_MAX, piece);
        if (piece.isFull()) {
          reached = piece.nextOffset();
          break;
        }
      }
    } catch (InvalidBatchException | FilterCostException e) {
      if (piece.nextOffset() == offset) {
        if (e instanceof InvalidBatchException && log != null && doubted != offset) {
          doubted = offset;
          new LogScrub(log).distrust();
          wake.run(); // The next look at it is a careful one.
          return null;
        }
        return fail(problem(e));
      }
      reached = piece.nextOffset(); // what was good goes first; the next piece begins with the rest
    }
    offset = Math.min(reached, until);
    return found(piece.records(), filter != null);
  }

  private FetchResponse found(RecordList records, boolean filtered) {
    FetchResponse.Builder response = response().setNextOffset(offset);
    return filtered && records.getRecordsCount() == 0
        ? response.setProgress(FilterProgress.getDefaultInstance()).build()
        : response.setRecords(records).build();
  }

  private Error problem(RuntimeException e) {
    return e instanceof FilterCostException
        ? Errors.overLimit(ErrorCode.LIMIT_EXCEEDED, "filter", String.valueOf(e.getMessage()), 0)
        : Errors.of(ErrorCode.CORRUPT_BATCH, "at offset " + offset + ": " + e.getMessage());
  }

  /** The batches that begin before an offset. */
  private static ByteBuffer before(ByteBuffer batches, long until) {
    int end = batches.position();
    while (end < batches.limit() && RecordBatch.at(batches, end).baseOffset() < until) {
      end += RecordBatch.sizeBytesAt(batches, end);
    }
    return batches.slice(batches.position(), end - batches.position());
  }

  private @Nullable PartitionLog openLog() {
    if (log != null && log.isClosed() && replica.log(id) != log) {
      log.removeListener(wake);
      log = null;
    }
    if (log == null) {
      log = replica.log(id);
      if (log != null) {
        log.addListener(wake);
      }
    }
    return log;
  }

  /** Whether this node has a replica of the raft group that the partition belongs to. */
  private boolean isHere() {
    return replica.isHere(replica.placement().raftGroupOf(id));
  }

  /** A topic that this node has not heard of yet is not a deleted one. */
  private boolean isDeleted() {
    return id.topicId() <= replica.view().lastTopicId();
  }

  private FetchResponse last(FetchResponse.Builder response) {
    FetchResponse built = response.build();
    close();
    return built;
  }

  private FetchResponse.Builder response() {
    FetchResponse.Builder response =
        FetchResponse.newBuilder()
            .setTopic(asked.getTopic())
            .setPartition(asked.getPartition())
            .setTopicId(id.topicId());
    PartitionLog open = openLog();
    return open == null
        ? response
        : response
            .setLogStartOffset(open.logStartOffset())
            .setEndOffset(open.endOffset())
            .setFromFollower(isLedElsewhere());
  }

  private boolean isLedElsewhere() {
    NodeId leader = replica.leader(replica.placement().raftGroupOf(id));
    return leader != null && !leader.equals(replica.self());
  }

  /** Where the replica here ends; 0 when the partition is not here yet. */
  long localEnd() {
    PartitionLog open = openLog();
    return open == null ? 0 : open.endOffset();
  }
}
