package dev.funes.broker;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Why a request failed. {@link BrokerErrors} creates these, and each listener maps them to its
 * protocol.
 *
 * @param field the request field or setting at fault; empty if none
 * @param limit the limit that was exceeded, or the end offset in an offset conflict; otherwise 0
 * @param retryAfterMillis how long to wait before a retry; 0 if unspecified
 * @param leader where to retry, if known
 * @param records the indexes of the records at fault in a rejected batch; empty if unknown
 */
public record BrokerError(
    ErrorCode code,
    String message,
    String field,
    long limit,
    long retryAfterMillis,
    @Nullable LeaderHint leader,
    List<Integer> records) {
  // Written out because javac drops @Nullable from the implicit constructor.
  public BrokerError(
      ErrorCode code,
      String message,
      String field,
      long limit,
      long retryAfterMillis,
      @Nullable LeaderHint leader,
      List<Integer> records) {
    this.code = code;
    this.message = message;
    this.field = field;
    this.limit = limit;
    this.retryAfterMillis = retryAfterMillis;
    this.leader = leader;
    this.records = records;
  }

  public BrokerError withField(String name) {
    return new BrokerError(code, message, name, limit, retryAfterMillis, leader, records);
  }

  public BrokerError withLimit(long value) {
    return new BrokerError(code, message, field, value, retryAfterMillis, leader, records);
  }

  public BrokerError withRetryAfterMillis(long millis) {
    return new BrokerError(code, message, field, limit, millis, leader, records);
  }

  public BrokerError withLeader(@Nullable LeaderHint hint) {
    return new BrokerError(code, message, field, limit, retryAfterMillis, hint, records);
  }

  public BrokerError withRecords(List<Integer> indexes) {
    return new BrokerError(code, message, field, limit, retryAfterMillis, leader, indexes);
  }
}
