package dev.funes.broker.security;

import dev.funes.proto.v1.AlterQuotaRequest;
import dev.funes.proto.v1.PrincipalQuota;
import dev.funes.replication.security.SecurityMetadataCommand.AlterQuota;
import dev.funes.security.Quota;

/** Converts quotas. Throws {@code BrokerException} for an invalid request. */
final class QuotaMessages {
  private QuotaMessages() {}

  static AlterQuota toCommand(AlterQuotaRequest request, int quotasMax) {
    Quota values =
        new Quota(
            limit(
                "produce_bytes_per_second",
                request.hasProduceBytesPerSecond(),
                request.getProduceBytesPerSecond()),
            limit(
                "fetch_bytes_per_second",
                request.hasFetchBytesPerSecond(),
                request.getFetchBytesPerSecond()),
            (int) limit("connections", request.hasConnections(), request.getConnections()));
    return new AlterQuota(
        SecurityRequestChecks.principalOrAny(request.getPrincipal()), values, quotasMax);
  }

  static PrincipalQuota toProto(String principal, Quota quota) {
    return PrincipalQuota.newBuilder()
        .setPrincipal(principal)
        .setProduceBytesPerSecond(quota.produceBytesPerSecond())
        .setFetchBytesPerSecond(quota.fetchBytesPerSecond())
        .setConnections(quota.connections())
        .build();
  }

  private static long limit(String field, boolean isPresent, long value) {
    if (value < 0) {
      throw SecurityRequestChecks.invalid(
          field, "%s must be 0 or more, was %d".formatted(field, value));
    }
    return isPresent ? value : AlterQuota.KEEP;
  }
}
