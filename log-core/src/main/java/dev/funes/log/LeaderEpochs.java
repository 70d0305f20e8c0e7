package dev.funes.log;

import java.util.ArrayList;
import java.util.List;

/**
 * The start offset of each leader epoch in a segment. A batch's CRC does not cover its epoch, so
 * validation compares the epoch with this list. The list is short, because epochs change only with
 * the leader. One thread adds; any thread may read.
 */
final class LeaderEpochs {
  private static final int NONE = -1;

  private record Start(long offset, int epoch) {}

  private volatile List<Start> starts = List.of();

  /** Records a batch's epoch. Base offsets must increase. */
  void add(long baseOffset, int epoch) {
    List<Start> now = starts;
    if (!now.isEmpty() && now.getLast().epoch == epoch) {
      return;
    }
    List<Start> next = new ArrayList<>(now);
    next.add(new Start(baseOffset, epoch));
    starts = List.copyOf(next);
  }

  /** The epoch of the batch with this base offset. */
  int at(long baseOffset) {
    List<Start> now = starts;
    for (int i = now.size() - 1; i >= 0; i--) {
      if (now.get(i).offset <= baseOffset) {
        return now.get(i).epoch;
      }
    }
    return NONE;
  }
}
