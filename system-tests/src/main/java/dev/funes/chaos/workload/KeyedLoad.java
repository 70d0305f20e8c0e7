package dev.funes.chaos.workload;

/**
 * Which of the workloads with keyed records a run has.
 *
 * @param compaction plain writes and tombstones to compacted topics
 * @param transactions transactions over a plain and a compacted topic, and groups that copy them
 * @param rateShare the share of their full rate at which the writers run
 */
public record KeyedLoad(boolean compaction, boolean transactions, double rateShare) {

  public boolean isEnabled() {
    return compaction || transactions;
  }
}
