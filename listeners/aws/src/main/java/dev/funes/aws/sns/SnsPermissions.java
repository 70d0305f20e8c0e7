package dev.funes.aws.sns;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.aws.api.ActionParams;
import dev.funes.aws.api.ActionResult;
import dev.funes.aws.api.AwsCall;
import dev.funes.aws.api.CollectionShape;
import dev.funes.aws.api.PolicyStatements;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** AddPermission and RemovePermission, which edit the attribute Policy and grant nothing. */
final class SnsPermissions {
  private SnsPermissions() {}

  static CompletableFuture<ActionResult> add(AwsCall call) {
    ActionParams params = call.params();
    String label = params.required("Label");
    List<String> accounts = params.texts(CollectionShape.members("AWSAccountId"));
    List<String> actions =
        params.texts(CollectionShape.members("ActionName")).stream().map("SNS:"::concat).toList();
    return edit(call, (policy, arn) -> PolicyStatements.add(policy, label, accounts, actions, arn));
  }

  static CompletableFuture<ActionResult> remove(AwsCall call) {
    String label = call.params().required("Label");
    return edit(call, (policy, _) -> PolicyStatements.remove(policy, label));
  }

  private static CompletableFuture<ActionResult> edit(
      AwsCall call, BiFunction<JsonNode, String, String> edit) {
    String name = SnsArns.topicName(call.params(), "TopicArn");
    return call.gateway()
        .notifications()
        .alter(
            name,
            topic -> {
              JsonNode current =
                  SnsValues.object(
                      "Policy", TopicAttributes.shown(topic).getOrDefault("Policy", "{}"));
              return TopicAttributes.with(
                  topic.getAttributesMap(),
                  Map.of("Policy", edit.apply(current, SnsArns.topic(name))),
                  topic.getOrdered(),
                  call.acceptsUnenforced());
            })
        .thenApply(_ -> ActionResult.none());
  }
}
