package dev.funes.chaos.fault;

import java.util.regex.Pattern;

/**
 * How far a follower has caught up after it fell behind the start of its leader's Raft log.
 *
 * <p>Lag does not show whether it is stuck: a follower that rejects every entry still moves ahead
 * whenever it copies a newer checkpoint. It has recovered only when it applies an entry that
 * follows the last checkpoint it copied.
 *
 * @param copies how many checkpoints it has copied
 * @param checkpointIndex the Raft index of the last one; -1 if there is none
 * @param appliedIndex the last Raft index it has applied; -1 if unknown
 */
record CheckpointCatchUp(int copies, long checkpointIndex, long appliedIndex) {

  /**
   * @param log what the follower has logged since it fell behind. It must be read after {@code
   *     appliedIndex}, so that it names every checkpoint that the index includes
   */
  static CheckpointCatchUp of(int raftGroup, long appliedIndex, String log) {
    long[] indexes =
        Pattern.compile("raft group " + raftGroup + ": copied the checkpoint of index (\\d+)")
            .matcher(log)
            .results()
            .mapToLong(line -> Long.parseLong(line.group(1)))
            .toArray();
    return new CheckpointCatchUp(
        indexes.length, indexes.length == 0 ? -1 : indexes[indexes.length - 1], appliedIndex);
  }

  boolean isRecovered() {
    return copies > 0 && appliedIndex > checkpointIndex;
  }

  String text() {
    return copies == 0
        ? "copied no checkpoint and applied index " + appliedIndex
        : "copied %d checkpoint(s), the last at index %d, and applied index %d"
            .formatted(copies, checkpointIndex, appliedIndex);
  }
}
