package dev.funes.broker.queue.engine;

import dev.funes.proto.v1.PurgeQueueResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Drops the ready and delayed records that exist when it starts, and optionally the leased ones.
 */
final class PurgeCall extends Call<PurgeQueueResponse> {
  /** For each partition, the offset below which records are dropped. */
  private final Map<Integer, Long> ends = new HashMap<>();

  private final boolean includeLeased;
  private long count;

  PurgeCall(boolean includeLeased) {
    super(Phase.SLICED);
    this.includeLeased = includeLeased;
  }

  @Override
  boolean run(Shard shard, Step step) {
    if (ends.isEmpty()) {
      shard.parts().forEach(part -> skipUnread(step, part));
    }
    for (Part part : shard.parts()) {
      if (!dropRows(step, part, ends.getOrDefault(part.partition(), 0L))) {
        return false;
      }
    }
    step.answer(this, PurgeQueueResponse.newBuilder().setCount(count).build());
    return true;
  }

  private void skipUnread(Step step, Part part) {
    long end = part.log().end();
    if (part.next() < end) {
      count(part, part.skipTo(end));
      step.wakeIn(0);
    }
    step.storeHeads();
    ends.put(part.partition(), part.next());
  }

  /** Waiting records come first, because between two steps they can move into the window. */
  private boolean dropRows(Step step, Part part, long end) {
    while (part.waiting().lowestOffset() < end) {
      if (!step.hasBudget()) {
        return false;
      }
      List<Waiting> slice = part.waiting().scan(0, end, Step.SLICE_RECORDS);
      slice.forEach(part.waiting()::remove);
      count(part, slice.size());
    }
    for (Run run : List.copyOf(part.window().from(0))) {
      if ((includeLeased || run.state() != Run.State.LEASED) && run.from() < end) {
        if (!step.hasBudget()) {
          return false;
        }
        count(part, part.window().cut(run, run.from(), Math.min(run.to(), end)).size());
      }
    }
    return true;
  }

  private void count(Part part, long records) {
    count += records;
    part.countDropped(DropReason.PURGED, records);
  }
}
