package dev.funes.broker.log;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.FetchRange;
import dev.funes.broker.FetchResult;
import dev.funes.broker.Isolation;
import dev.funes.broker.routing.HiddenBatches;
import dev.funes.broker.routing.IsolatedLog;
import dev.funes.broker.routing.TopicResolver;
import dev.funes.broker.select.BlockSkipper;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.filter.FilterCostException;
import dev.funes.filter.SchemaUnavailableException;
import dev.funes.log.BatchCorruption;
import dev.funes.log.LogScrub;
import dev.funes.log.PartitionLog;
import dev.funes.log.UnmappedRead;
import dev.funes.record.InvalidBatchException;
import dev.funes.record.MirroredBatches;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.node.Replica;
import dev.funes.replication.remote.DownloadWatch;
import dev.funes.replication.remote.NotCachedException;
import dev.funes.replication.remote.RemoteReadException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads one partition from the local replica, for a {@link FetchPump} or a {@link LongPoll}. Not
 * thread-safe.
 */
final class PartitionReader {
  static final BrokerError MOVED =
      BrokerErrors.unavailable("this node no longer has a replica of the partition");

  private final Replica replica;
  private final FetchRange range;
  private final PartitionId id;
  private final Runnable wake;
  private final DownloadWatch downloads;
  private long offset;
  private long until;
  private final ReplicaFinder otherReplica;
  private final Isolation isolation;
  private final RecordSelection selection;
  private @Nullable IsolatedLog isolated;
  private @Nullable Remainder remainder;
  private boolean done;

  /** Where the current chunk ends at the latest; never after {@link #until}. */
  private long chunkUntil;

  /** The offset at which decoding failed and the batches are being verified again. */
  private long suspectOffset = -1;

  /**
   * The decoded size of a record that was not admitted, so that it is not decoded at each retry.
   */
  private int waitingBytes;

  /**
   * Finds another replica of a partition. Returns null if there is none or forwarding is not
   * allowed.
   */
  @FunctionalInterface
  interface ReplicaFinder {
    @Nullable NodeId node(PartitionId id);
  }

  /** The unread range of a partition, and the node that can serve it. */
  record Remainder(NodeId node, FetchRange partition) {}

  /**
   * @param wake called on any thread when more records may be available
   * @param otherReplica finds the node to continue on if the local replica is corrupt or removed
   */
  PartitionReader(
      Replica replica,
      FetchRange range,
      PartitionId id,
      Isolation isolation,
      Runnable wake,
      ReplicaFinder otherReplica,
      RecordSelection selection) {
    this.selection = selection;
    this.isolation = isolation;
    this.replica = replica;
    this.range = range;
    this.id = id;
    this.offset = range.offset();
    this.until = range.untilOffset();
    this.wake = wake;
    this.downloads = new DownloadWatch(wake);
    this.otherReplica = otherReplica;
  }

  boolean isDone() {
    return done;
  }

  /** The next offset to read. */
  long offset() {
    return offset;
  }

  void skipTo(long nextOffset) {
    offset = nextOffset;
  }

  /** Ends the read at this offset, even if the log grows. */
  void stopAt(long endOffset) {
    until = Math.min(until, endOffset);
  }

  /** Returns the range that another node must serve after this reader has ended, or null. */
  @Nullable Remainder remainder() {
    return remainder;
  }

  /** Closes the reader, and returns the error as its final result. */
  FetchResult fail(BrokerError error) {
    return last(new FetchResult.Failed(error));
  }

  FetchResult outOfRange() {
    return last(new FetchResult.OutOfRange(offset));
  }

  /**
   * Returns the next chunk, or null if none is available yet.
   *
   * @param admits is asked with the stored size of the chunk, and with the decoded size of its last
   *     record. If it declines, the result is null
   */
  @Nullable FetchResult next(int bytesMax, boolean decoded, IntPredicate admits) {
    if (offset < until && waitsForSlowDisk()) {
      return continueElsewhere(BrokerErrors.unavailable("the disk of this node is slow"));
    }
    return read(
        bytesMax,
        found -> {
          HiddenBatches hidden =
              admits.test(Math.max(waitingBytes, found.bytes().remaining())) ? hidden(found) : null;
          if (hidden == null) {
            return null;
          }
          return decoded ? records(found, hidden, bytesMax, admits) : batches(found, hidden);
        });
  }

  /** A follower serves only what it has fsynced, so other replicas have new records earlier. */
  private boolean waitsForSlowDisk() {
    return replica.monitor().health().hasSlowDisk()
        && offset >= readableEnd()
        && !replica.self().equals(replica.leader(replica.placement().raftGroupOf(id)));
  }

  /**
   * Finds the markers and aborted batches among those that {@link #read} has just passed on.
   * Returns null if they must be read again, and then wakes the reader.
   */
  @Nullable HiddenBatches hidden(PartitionLog.Fetch.Batches found) {
    HiddenBatches hidden = isolated == null ? null : isolated.hidden(found, offset);
    if (hidden == null) {
      wake.run();
    }
    return hidden;
  }

  /**
   * Passes the batches at the current offset to the consumer, and returns its result. Returns null
   * if there are none now, and the partition's last result if it cannot be read.
   *
   * @param consumer gets a view of the segment, which it must not keep
   */
  @Nullable FetchResult read(
      int bytesMax, Function<PartitionLog.Fetch.Batches, @Nullable FetchResult> consumer) {
    if (offset >= until) {
      return last(new FetchResult.EndReached(offset));
    }
    if (TopicResolver.isDeleted(replica.view(), id.topicId())) {
      return fail(BrokerErrors.unknownTopic(range.topic()));
    }
    IsolatedLog open = openLog();
    if (open == null) {
      // Either the log is not here yet and its creation or arrival will wake the reader, or it is
      // on other nodes.
      return isHere() ? null : continueElsewhere(MOVED);
    }
    try {
      if (!selection.isSelective()) {
        chunkUntil = until;
        return resultOf(open.fetch(offset, until, bytesMax), consumer);
      }
      BlockSkipper.Stop stop = selection.skip(open, offset, until);
      offset = stop.offset();
      chunkUntil = stop.readUntil();
      return stop.mustRead()
          ? resultOf(open.fetch(offset, chunkUntil, selection.readBytes(bytesMax)), consumer)
          : result(new FetchResult.Progress(offset));
    } catch (NotCachedException e) {
      downloads.watch(e);
      return null;
    } catch (RemoteReadException e) {
      return continueElsewhere(BrokerErrors.unavailable(String.valueOf(e.getMessage())));
    } catch (IllegalStateException closed) {
      UnmappedRead.recover();
      if (replica.log(id) != null) {
        if (!open.log().isClosed()) {
          wake.run(); // Only a segment was removed, so the read can be retried at once.
        }
        return null; // If the log is closed, its replacement wakes the reader.
      }
      if (TopicResolver.isDeleted(replica.view(), id.topicId())) {
        return fail(BrokerErrors.unknownTopic(range.topic()));
      }
      // A local replica wakes the reader when the partition has moved, or its topic is known to be
      // deleted.
      return isHere() ? null : continueElsewhere(MOVED);
    } catch (UncheckedIOException | InvalidBatchException e) {
      new LogScrub(open.log()).expireCheckMarks(); // The next read verifies the batches.
      replica.scrubber().suspect(id, open.log(), offset);
      return continueElsewhere(
          BrokerErrors.unavailable("the replica on this node cannot be read: " + e.getMessage()));
    }
  }

  /** Stops listening to the log. */
  void close() {
    done = true;
    release();
  }

  private void release() {
    if (isolated != null) {
      isolated.log().removeListener(wake);
      isolated = null;
    }
  }

  private @Nullable FetchResult resultOf(
      PartitionLog.Fetch fetch,
      Function<PartitionLog.Fetch.Batches, @Nullable FetchResult> consumer) {
    return switch (fetch) {
      case PartitionLog.Fetch.Batches batches -> consumer.apply(batches);
      case PartitionLog.Fetch.AtEnd _ -> null;
      // The offset was checked against the leader's log, so this replica is only lagging.
      case PartitionLog.Fetch.BeyondEnd _ -> null;
      case PartitionLog.Fetch.BelowStart _ -> outOfRange();
      case PartitionLog.Fetch.Corrupt(BatchCorruption corruption) -> handleCorruption(corruption);
    };
  }

  /**
   * Reports the corruption to the scrubber and continues on another replica, so that no client gets
   * corrupt batches.
   */
  private @Nullable FetchResult handleCorruption(BatchCorruption corruption) {
    if (isolated != null) {
      replica.scrubber().suspect(id, isolated.log(), corruption.offset());
    }
    return continueElsewhere(BrokerErrors.corrupt(corruption));
  }

  /**
   * Hands the unread range over to another replica.
   *
   * @param problem the error to report if there is none
   */
  private @Nullable FetchResult continueElsewhere(BrokerError problem) {
    NodeId node = otherReplica.node(id);
    if (node == null) {
      return fail(problem);
    }
    remainder =
        new Remainder(
            node, new FetchRange(range.topic(), range.partition(), offset, until, range.topicId()));
    close();
    return null;
  }

  private FetchResult batches(PartitionLog.Fetch.Batches found, HiddenBatches hidden) {
    // A copy, because the mapping may close before the listener has written the response.
    FetchResult response =
        result(
            new FetchResult.Batches(hidden.copyWithout(found.bytes())),
            List.of(),
            found.location().lastAppendMillis());
    offset = found.nextOffset();
    return response;
  }

  /**
   * Decodes records until a response is full. The next call may continue within a batch, because
   * decompression can expand it a thousandfold.
   */
  private @Nullable FetchResult records(
      PartitionLog.Fetch.Batches found, HiddenBatches hidden, int bytesMax, IntPredicate admits) {
    RecordChunk chunk =
        new RecordChunk(
            new RecordChunk.Selection(
                range.topic(), range.partition(), offset, chunkUntil, selection),
            bytesMax,
            System::nanoTime);
    long reached;
    try {
      reached = chunk.fill(found, hidden);
    } catch (InvalidBatchException | FilterCostException | SchemaUnavailableException e) {
      if (chunk.nextOffset() == offset) {
        if (e instanceof InvalidBatchException && isolated != null && suspectOffset != offset) {
          suspectOffset = offset;
          new LogScrub(isolated.log()).expireCheckMarks();
          wake.run(); // The next read verifies the batches.
          return null;
        }
        return fail(problem(e));
      }
      // Send the valid records first. The next chunk starts at the failure.
      reached = chunk.nextOffset();
    }
    waitingBytes = admits.test(chunk.lastRecordBytes()) ? 0 : chunk.lastRecordBytes();
    if (waitingBytes > 0) {
      return null;
    }
    offset = Math.min(reached, chunkUntil);
    return result(chunk.content(offset));
  }

  private BrokerError problem(RuntimeException e) {
    if (e instanceof SchemaUnavailableException) {
      return BrokerErrors.unavailable(String.valueOf(e.getMessage()));
    }
    return e instanceof FilterCostException
        ? BrokerErrors.overLimit(
            ErrorCode.LIMIT_EXCEEDED, "filter", String.valueOf(e.getMessage()), 0)
        : BrokerErrors.of(ErrorCode.CORRUPT_BATCH, "at offset " + offset + ": " + e.getMessage());
  }

  private @Nullable IsolatedLog openLog() {
    if (isolated != null && !isolated.log().equals(replica.log(id))) {
      release();
    }
    if (isolated == null) {
      DataGroup group = replica.dataGroup(replica.placement().raftGroupOf(id));
      PartitionLog log = group == null ? null : group.log(id);
      if (group != null && log != null) {
        isolated = IsolatedLog.of(replica, group, id, log, isolation);
        log.addListener(wake);
      }
    }
    return isolated;
  }

  /** Returns true if this node has a replica of the partition's Raft group. */
  private boolean isHere() {
    return replica.isHere(replica.placement().raftGroupOf(id));
  }

  private FetchResult last(FetchResult.Content content) {
    FetchResult result = result(content);
    close();
    return result;
  }

  FetchResult result(FetchResult.Content content) {
    return result(content, List.of(), MirroredBatches.UNKNOWN_TIME);
  }

  FetchResult result(
      FetchResult.Content content, List<FetchResult.Aborted> aborted, long appendMillis) {
    IsolatedLog reading = openLog();
    PartitionLog open = reading == null ? null : reading.log();
    FetchResult.Source source =
        open == null
            ? FetchResult.Source.UNKNOWN
            : new FetchResult.Source(
                open.logStartOffset(),
                open.stableOffset(),
                open.endOffset(),
                isLedElsewhere(),
                selection.examinedBytes(),
                selection.takeTally());
    return new FetchResult(
        range.topic(), range.partition(), id.topicId(), source, content, aborted, appendMillis);
  }

  private boolean isLedElsewhere() {
    NodeId leader = replica.leader(replica.placement().raftGroupOf(id));
    return leader != null && !leader.equals(replica.self());
  }

  /** The end offset of the local replica; 0 if the partition is not here yet. */
  long localEnd() {
    IsolatedLog open = openLog();
    return open == null ? 0 : open.log().endOffset();
  }

  /** Like {@link #localEnd}, but the stable offset when reading committed. */
  long readableEnd() {
    IsolatedLog open = openLog();
    return open == null ? 0 : open.end();
  }
}
