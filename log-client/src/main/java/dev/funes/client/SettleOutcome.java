package dev.funes.client;

/** The result of settling a {@link QueueRecord} or extending its lease. */
public enum SettleOutcome {
  /** It took effect, and a majority of replicas have fsynced it. */
  CONFIRMED,
  /**
   * It had no effect, because the lease had ended: the record was leased again, released or became
   * a dead letter.
   */
  LEASE_LOST,
  /**
   * It may or may not have taken effect. There was no result within {@link
   * ClientConfig#deliveryTimeout()} or before the consumer closed, or a repeated nack, reject or
   * release found the lease ended.
   */
  UNKNOWN
}
