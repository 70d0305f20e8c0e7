package dev.funes.kafka.share;

import java.util.List;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/**
 * One acknowledgement batch of a ShareFetch or ShareAcknowledge request.
 *
 * @param types one for all offsets, or one for each
 */
record ShareAcknowledgement(long first, long last, List<Byte> types) {
  static final byte GAP = 0;
  static final byte ACCEPT = 1;
  static final byte RELEASE = 2;
  static final byte REJECT = 3;
  static final byte RENEW = 4;

  /**
   * Throws INVALID_REQUEST unless the batches of a partition are well-formed.
   *
   * @param renews the request's IsRenewAck
   */
  static void validate(List<ShareAcknowledgement> batches, boolean renews) {
    long previous = -1;
    for (ShareAcknowledgement batch : batches) {
      if (batch.first <= previous || batch.last < batch.first) {
        throw invalid("acknowledgement batches must be in ascending order and must not overlap");
      }
      int count = batch.types.size();
      if (count == 0 || (count > 1 && count - 1 != batch.last - batch.first)) {
        throw invalid("AcknowledgeTypes must have one entry, or one for each offset");
      }
      for (byte type : batch.types) {
        if (type < GAP || type > RENEW) {
          throw invalid("unknown acknowledge type " + type);
        }
        if (type == RENEW && !renews) {
          throw invalid("a renewal requires IsRenewAck");
        }
      }
      previous = batch.last;
    }
  }

  byte typeOf(long offset) {
    return types.get(types.size() == 1 ? 0 : (int) (offset - first));
  }

  private static ApiException invalid(String message) {
    return Errors.INVALID_REQUEST.exception(message);
  }
}
