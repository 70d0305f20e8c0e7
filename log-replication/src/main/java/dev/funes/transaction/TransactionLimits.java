package dev.funes.transaction;

/** The limits of transactions. Apply enforces the counts, so changing one needs a feature level. */
public final class TransactionLimits {
  public static final int TIMEOUT_MILLIS_DEFAULT = 60_000;

  /** The default of {@code transaction-timeout-millis-max}. Flink asks for this much. */
  public static final int TIMEOUT_MILLIS_MAX_DEFAULT = 60 * 60_000;

  /** The partitions of one transaction. */
  public static final int PARTITIONS_MAX = 10_000;

  /** The consumer groups of one transaction. */
  public static final int GROUPS_MAX = 32;

  /** The transactional ids of one Raft group. */
  public static final int IDS_MAX = 50_000;

  /** How long an id without an open transaction is kept after its last change. */
  public static final long IDLE_MILLIS_MAX = 7 * 24 * 60 * 60_000L;

  /** How long such an id is kept at least, when its Raft group is close to {@link #IDS_MAX}. */
  public static final long IDLE_MILLIS_MIN = 15 * 60_000L;

  /** Replaces {@link #IDLE_MILLIS_MIN} when new ids are about to be rejected. */
  public static final long IDLE_MILLIS_MIN_WHEN_FULL = 10_000;

  private TransactionLimits() {}
}
