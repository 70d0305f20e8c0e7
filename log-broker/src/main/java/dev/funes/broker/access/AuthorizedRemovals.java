package dev.funes.broker.access;

import dev.funes.broker.RemovalApi;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.RemovalTopics;
import dev.funes.broker.queue.QueueAccess;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.RemovalMatch;
import dev.funes.proto.v1.RemoveMessagesRequest;
import dev.funes.proto.v1.RemoveMessagesResponse;
import dev.funes.security.Operation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Authorizes and audits {@link RemovalApi}. A queue needs the permissions of a consumer, who could
 * acknowledge the messages instead. An exchange needs those to read its topic and to trim it.
 */
record AuthorizedRemovals(Function<QueueAccess, RemovalApi> removals, AccessGuard guard)
    implements RemovalApi {
  @Override
  public CompletableFuture<RemoveMessagesResponse> remove(
      RequestContext context, RemoveMessagesRequest request) {
    List<RequiredPermission> needs = needs(request);
    QueueAccess rules =
        queue -> guard.authorizer().require(context, guard.all(context, List.of(onTopic(queue))));
    AuditedChange change = AuditedChange.of(request.toBuilder().clearCursor().build());
    return guard.call(
        context,
        needs,
        () ->
            guard.audited(
                context,
                needs.getFirst(),
                change,
                response ->
                    List.of("removed: " + removed(response) + " " + change.details().getFirst()),
                () -> removals.apply(rules).remove(context, request)));
  }

  private static List<RequiredPermission> needs(RemoveMessagesRequest request) {
    if (!request.hasExchange()) {
      return List.of(RequiredPermission.onGroup(Operation.READ, request.getQueue()));
    }
    String topic = RemovalTopics.ofExchange(request);
    return List.of(
        RequiredPermission.onTopic(Operation.DELETE, topic),
        RequiredPermission.onTopic(Operation.READ, topic));
  }

  private static RequiredPermission onTopic(Queue queue) {
    return RequiredPermission.onTopic(Operation.READ, queue.getTopic())
        .shownAs("the topic of queue " + queue.getName());
  }

  private static long removed(RemoveMessagesResponse response) {
    return response.getMatchesList().stream()
        .filter(each -> each.getOutcome() == RemovalMatch.Outcome.REMOVED)
        .count();
  }
}
