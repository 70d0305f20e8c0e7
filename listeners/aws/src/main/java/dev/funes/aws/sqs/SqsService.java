package dev.funes.aws.sqs;

import dev.funes.aws.api.AwsException;
import dev.funes.aws.api.AwsService;
import dev.funes.broker.ListenerContext;
import dev.funes.gateway.MoveTasks;
import dev.funes.proto.v1.Settlement.Action;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Amazon SQS. An SQS queue is the queue of the same name. */
public final class SqsService implements AwsService {
  static final String NAME = "sqs";

  private final Map<String, Action> actions = new HashMap<>();

  public SqsService(ListenerContext node) {
    SqsMeters meters = new SqsMeters(node.broker().metrics().registry());
    SqsQueueActions queues = new SqsQueueActions(node.clock());
    SendActions sends = new SendActions(node.clock(), meters);
    SettleActions settles = new SettleActions(meters);
    MoveActions moves = new MoveActions(new MoveTasks(node.broker()), node.clock());
    actions.put("CreateQueue", queues::create);
    actions.put("GetQueueUrl", SqsQueueActions::url);
    actions.put("GetQueueAttributes", SqsQueueActions::attributes);
    actions.put("SetQueueAttributes", queues::alter);
    actions.put("DeleteQueue", SqsQueueActions::delete);
    actions.put("PurgeQueue", SqsQueueActions::purge);
    actions.put("ListQueues", QueueUrlListings::queues);
    actions.put("ListDeadLetterSourceQueues", QueueUrlListings::deadLetterSources);
    actions.put("TagQueue", SqsTags::add);
    actions.put("UntagQueue", SqsTags::remove);
    actions.put("ListQueueTags", SqsTags::list);
    actions.put("SendMessage", sends::send);
    actions.put("SendMessageBatch", sends::sendBatch);
    actions.put("ReceiveMessage", new ReceiveAction(node.clock(), meters));
    actions.put("DeleteMessage", settles::delete);
    actions.put("DeleteMessageBatch", settles::deleteBatch);
    actions.put("ChangeMessageVisibility", settles::changeVisibility);
    actions.put("ChangeMessageVisibilityBatch", settles::changeVisibilityBatch);
    actions.put("StartMessageMoveTask", moves::start);
    actions.put("CancelMessageMoveTask", moves::cancel);
    actions.put("ListMessageMoveTasks", moves::list);
    actions.put("AddPermission", SqsPermissions::add);
    actions.put("RemovePermission", SqsPermissions::remove);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String version() {
    return "2012-11-05";
  }

  @Override
  public String xmlNamespace() {
    return "http://queue.amazonaws.com/doc/2012-11-05/";
  }

  @Override
  public Optional<String> jsonTarget() {
    return Optional.of("AmazonSQS");
  }

  @Override
  public Map<String, Action> actions() {
    return actions;
  }

  @Override
  public AwsException explain(Throwable failure) {
    return SqsErrors.explain(failure);
  }
}
