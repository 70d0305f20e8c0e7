package dev.funes.log;

import dev.funes.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Appends batches to the last segment of a log, and begins new segments. Each append returns the
 * view that {@link PartitionLog} then publishes. Apply thread only, except for {@link #fits}.
 */
final class LogAppender {
  private final Path directory;
  private final BatchWriter writer;
  private final OpenFiles files;
  private final SegmentSync sync;

  LogAppender(Path directory, BatchWriter writer, OpenFiles files, SegmentSync sync) {
    this.directory = directory;
    this.writer = writer;
    this.files = files;
    this.sync = sync;
  }

  /** See {@link PartitionLog#fits}. */
  static boolean fits(
      LogView view,
      LogSettings settings,
      AppendPlace place,
      int bytes,
      long lastOffset,
      long nowMillis) {
    Segment active = view.last();
    if (active != null && active.isRewritten() && view.isTaken(place)) {
      return false;
    }
    if (active == null || active.baseOffset() < place.segment()) {
      return (long) place.position() + bytes <= settings.segmentBytes(); // A future segment.
    }
    return active.baseOffset() == place.segment()
        && !active.isFull(settings, place.position(), bytes, lastOffset, nowMillis);
  }

  /** See {@link PartitionLog#append}. */
  LogView append(
      LogView view, LogSettings settings, ByteBuffer batch, int leaderEpoch, long nowMillis)
      throws IOException {
    RecordBatch header = RecordBatch.at(batch, batch.position());
    long offset = view.endOffset();
    long lastOffset = offset + header.lastOffsetDelta();
    Segment active = view.last();
    if (active != null
        && !active.isFull(settings, active.position(), batch.remaining(), lastOffset, nowMillis)) {
      active.append(batch, header, offset, leaderEpoch, nowMillis, files, writer);
      return endingAt(view, lastOffset + 1, view.segments());
    }
    Segment next = begin(settings, offset, batch.remaining(), nowMillis);
    try {
      next.append(batch, header, offset, leaderEpoch, nowMillis, files, writer);
      seal(active); // Last, so that a failed write leaves the log unchanged.
    } catch (IOException e) {
      files.close(next);
      next.close();
      throw e;
    }
    return endingAt(view, lastOffset + 1, with(view.segments(), next));
  }

  /** See {@link PartitionLog#appendWritten}. Returns null if the log continues in another place. */
  @Nullable LogView appendWritten(
      LogView view,
      LogSettings settings,
      AppendPlace place,
      RecordBatch header,
      long nowMillis,
      boolean isVerified)
      throws IOException {
    Segment active = view.last();
    List<Segment> segments = view.segments();
    if (place.equals(new AppendPlace(header.baseOffset(), 0))) {
      Segment next = begin(settings, header.baseOffset(), header.sizeBytes(), nowMillis);
      seal(active);
      segments = with(segments, next);
    } else if (active == null
        || active.isRewritten()
        || !place.equals(new AppendPlace(active.baseOffset(), view.lastPosition()))) {
      return null;
    }
    segments.getLast().appendWritten(header, nowMillis, isVerified);
    return endingAt(view, header.nextOffset(), segments);
  }

  private static LogView endingAt(LogView view, long endOffset, List<Segment> segments) {
    return new LogView(view.startOffset(), endOffset, segments, segments.getLast().position());
  }

  private static List<Segment> with(List<Segment> segments, Segment next) {
    List<Segment> more = new ArrayList<>(segments);
    more.add(next);
    return List.copyOf(more);
  }

  private Segment begin(LogSettings settings, long offset, int bytes, long nowMillis)
      throws IOException {
    sync.directoryChanges();
    Path file = SegmentFiles.log(directory, offset);
    return Segment.create(file, settings.segmentBytes(), bytes, nowMillis);
  }

  private void seal(@Nullable Segment full) throws IOException {
    if (full != null) {
      full.seal();
      files.close(full);
    }
  }
}
