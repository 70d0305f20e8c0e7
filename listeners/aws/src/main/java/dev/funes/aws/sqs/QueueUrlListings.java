package dev.funes.aws.sqs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.aws.api.ActionParams;
import dev.funes.aws.api.ActionResult;
import dev.funes.aws.api.Arns;
import dev.funes.aws.api.AwsCall;
import dev.funes.aws.api.AwsException;
import dev.funes.aws.api.CollectionShape;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Lists the URLs of queues, in pages. */
final class QueueUrlListings {
  private static final int PAGE_MAX = 1_000;

  private QueueUrlListings() {}

  static CompletableFuture<ActionResult> queues(AwsCall call) {
    String prefix = call.params().text("QueueNamePrefix").orElse("");
    return page(call, prefix, _ -> true, CollectionShape.list("QueueUrls", "QueueUrl"), false);
  }

  static CompletableFuture<ActionResult> deadLetterSources(AwsCall call) {
    return SqsQueueLookup.find(call)
        .thenCompose(target ->
            page(
                call,
                "",
                queue -> queue.deadLetterTarget().equals(Optional.of(target.resource())),
                CollectionShape.list("queueUrls", "QueueUrl"),
                true));
  }

  /** The token is the last name of the page. Only a request with MaxResults gets one. */
  private static CompletableFuture<ActionResult> page(
      AwsCall call,
      String prefix,
      Predicate<SqsQueue> filter,
      CollectionShape shape,
      boolean isRequired) {
    OptionalInt asked = call.params().integer("MaxResults", 1, PAGE_MAX);
    int max = asked.orElse(PAGE_MAX);
    return SqsQueueLookup.visible(call.caller(), after(call.params()), prefix, filter)
        .thenApply(queues -> {
          List<SqsQueue> found = queues.limit(max + 1L).toList();
          ActionResult result = new ActionResult();
          if (isRequired || !found.isEmpty()) {
            result.put(
                shape,
                found.stream()
                    .limit(max)
                    .map(queue -> Arns.queueUrl(call.endpoint(), queue.name()))
                    .toList());
          }
          if (asked.isPresent() && found.size() > max) {
            result.put(
                "NextToken",
                Base64.getUrlEncoder()
                    .encodeToString(found.get(max - 1).resource().getBytes(UTF_8)));
          }
          return result;
        });
  }

  private static String after(ActionParams params) {
    try {
      return new String(Base64.getUrlDecoder().decode(params.text("NextToken").orElse("")), UTF_8);
    } catch (IllegalArgumentException e) {
      throw AwsException.invalid("NextToken must come from an earlier response");
    }
  }
}
