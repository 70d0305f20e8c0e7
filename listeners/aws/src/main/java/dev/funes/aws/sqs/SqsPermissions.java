package dev.funes.aws.sqs;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.aws.api.ActionParams;
import dev.funes.aws.api.ActionResult;
import dev.funes.aws.api.AwsCall;
import dev.funes.aws.api.CollectionShape;
import dev.funes.aws.api.PolicyStatements;
import dev.funes.proto.v1.AlterQueueRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** AddPermission and RemovePermission, which edit the attribute Policy and grant nothing. */
final class SqsPermissions {
  private SqsPermissions() {}

  static CompletableFuture<ActionResult> add(AwsCall call) {
    ActionParams params = call.params();
    String label = params.required("Label");
    List<String> accounts = params.texts(CollectionShape.list("AWSAccountIds", "AWSAccountId"));
    List<String> actions =
        params.texts(CollectionShape.list("Actions", "ActionName")).stream()
            .map("SQS:"::concat)
            .toList();
    return edit(call, (policy, arn) -> PolicyStatements.add(policy, label, accounts, actions, arn));
  }

  static CompletableFuture<ActionResult> remove(AwsCall call) {
    String label = call.params().required("Label");
    return edit(call, (policy, _) -> PolicyStatements.remove(policy, label));
  }

  private static CompletableFuture<ActionResult> edit(
      AwsCall call, BiFunction<JsonNode, String, String> edit) {
    return SqsQueueLookup.find(call)
        .thenCompose(queue -> {
          String policy =
              edit.apply(
                  SqsPolicies.parse("Policy", queue.stored("Policy").orElse("")), queue.arn());
          var change =
              new AttributeChange(
                  Map.of("Policy", policy), queue.isFifo(), call.acceptsUnenforced());
          return SqsQueueActions.alter(
              call,
              queue,
              AlterQueueRequest.newBuilder()
                  .putAllAttributes(change.stored)
                  .addAllRemovedAttributes(change.removed));
        });
  }
}
