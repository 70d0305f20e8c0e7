package dev.funes.broker;

import dev.funes.cluster.TopicConfig;
import dev.funes.proto.v1.AlterTopicConfigsRequest;
import dev.funes.proto.v1.AlterTopicRequest;
import dev.funes.proto.v1.AlterTopicResponse;
import dev.funes.proto.v1.AssessChangesRequest;
import dev.funes.proto.v1.AssessChangesResponse;
import dev.funes.proto.v1.AssessedChange;
import dev.funes.proto.v1.CleanupPolicy;
import dev.funes.proto.v1.DescribeTopicRequest;
import java.util.concurrent.CompletableFuture;

/**
 * Alters topics, but rejects a change of the cleanup policy that would delete records, unless the
 * request allows that. Such a change names no limit, so its effect surprises. Thread-safe.
 */
public record CleanupPolicyCheck(Broker broker) {

  public CompletableFuture<AlterTopicResponse> alter(
      RequestContext context, AlterTopicRequest request) {
    if (request.getAllowDataLoss() || context.forwarded() || !request.getCleanup().hasPolicy()) {
      return broker.topics().alter(context, request);
    }
    return check(
            context,
            request.getName(),
            request.getCleanup().getPolicy(),
            AssessedChange.newBuilder().setAlterTopic(request))
        .thenCompose(_ -> broker.topics().alter(context, request));
  }

  public CompletableFuture<AlterTopicResponse> alterConfigs(
      RequestContext context, AlterTopicConfigsRequest request) {
    boolean mayChangePolicy =
        request.getReplace()
            || request.getChangesList().stream()
                .anyMatch(change -> change.getName().equals(TopicConfig.CLEANUP_POLICY.key()));
    if (request.getAllowDataLoss()
        || request.getDryRun()
        || context.forwarded()
        || !mayChangePolicy) {
      return broker.topics().alterConfigs(context, request);
    }
    return broker
        .topics()
        .alterConfigs(context, request.toBuilder().setDryRun(true).build())
        .thenCompose(trial ->
            check(
                context,
                request.getName(),
                trial.getTopic().getCleanup().getPolicy(),
                AssessedChange.newBuilder().setAlterTopicConfigs(request)))
        .thenCompose(_ -> broker.topics().alterConfigs(context, request));
  }

  private CompletableFuture<Void> check(
      RequestContext context, String topic, CleanupPolicy policy, AssessedChange.Builder change) {
    return broker
        .topics()
        .describe(context, DescribeTopicRequest.newBuilder().setName(topic).build())
        .thenCompose(now ->
            now.getTopic().getCleanup().getPolicy() == policy
                ? CompletableFuture.completedFuture(AssessChangesResponse.getDefaultInstance())
                : broker
                    .impact()
                    .assess(context, AssessChangesRequest.newBuilder().addChanges(change).build()))
        .thenAccept(impact -> {
          if (impact.getLossesCount() > 0 || impact.getIncomplete()) {
            String loss =
                impact.getLossesCount() > 0
                    ? impact.getLosses(0).getDescription()
                    : "its effect is unknown";
            throw new BrokerException(
                BrokerErrors.invalid(
                    "allow_data_loss",
                    "the cleanup policy was not changed, because that may delete records (%s); allow data loss to accept that"
                        .formatted(loss)));
          }
        });
  }
}
