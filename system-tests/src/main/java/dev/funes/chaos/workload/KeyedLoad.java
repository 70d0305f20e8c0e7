package dev.funes.chaos.workload;

/**
 * Which of the workloads with keyed records a run has.
 *
 * @param compaction plain writes and tombstones to compacted topics
 * @param transactions transactions over a plain and a compacted topic, and groups that copy them
 */
public record KeyedLoad(boolean compaction, boolean transactions) {
  public static final KeyedLoad NONE = new KeyedLoad(false, false);

  public boolean isEnabled() {
    return compaction || transactions;
  }
}
