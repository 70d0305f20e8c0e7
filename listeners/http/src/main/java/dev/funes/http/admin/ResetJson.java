package dev.funes.http.admin;

import dev.funes.proto.v1.ResetOffset;
import dev.funes.proto.v1.ResetOffsetsResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The schema ResetResult. */
record ResetJson(
    boolean dryRun,
    @Nullable Long historyId,
    @Nullable Long undoneId,
    long readAgainRecords,
    long skippedRecords,
    List<Move> partitions) {
  static ResetJson of(ResetOffsetsResponse reset, boolean dryRun) {
    List<Move> moves = reset.getResetsList().stream().map(Move::of).toList();
    return new ResetJson(
        dryRun,
        ApiValues.nonZero(reset.getHistoryId()),
        ApiValues.nonZero(reset.getUndoneId()),
        moves.stream().mapToLong(Move::readAgainRecords).sum(),
        moves.stream().mapToLong(Move::skippedRecords).sum(),
        moves);
  }

  record Move(
      String topic,
      int partition,
      @Nullable Long fromOffset,
      @Nullable Long toOffset,
      @Nullable Long requestedOffset,
      long startOffset,
      long endOffset,
      long readAgainRecords,
      long skippedRecords) {
    static Move of(ResetOffset reset) {
      long start = reset.getLogStartOffset();
      long end = Math.max(start, reset.getLogEndOffset());
      // Only the records in the log count.
      long distance =
          reset.hasFromOffset() && reset.hasToOffset()
              ? Math.clamp(reset.getToOffset(), start, end)
                  - Math.clamp(reset.getFromOffset(), start, end)
              : 0;
      return new Move(
          reset.getTopic(),
          reset.getPartition(),
          ApiValues.when(reset.hasFromOffset(), reset.getFromOffset()),
          ApiValues.when(reset.hasToOffset(), reset.getToOffset()),
          ApiValues.when(reset.hasAskedOffset(), reset.getAskedOffset()),
          start,
          end,
          Math.max(0, -distance),
          Math.max(0, distance));
    }
  }
}
