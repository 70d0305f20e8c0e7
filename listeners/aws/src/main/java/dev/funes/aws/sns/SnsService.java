package dev.funes.aws.sns;

import dev.funes.aws.api.AwsException;
import dev.funes.aws.api.AwsService;
import java.util.HashMap;
import java.util.Map;

/** Translates SNS to the gateway: a topic is an exchange, and a subscription is a binding. */
public final class SnsService implements AwsService {
  @Override
  public String name() {
    return "sns";
  }

  @Override
  public String version() {
    return "2010-03-31";
  }

  @Override
  public String xmlNamespace() {
    return "http://sns.amazonaws.com/doc/2010-03-31/";
  }

  @Override
  public Map<String, Action> actions() {
    Map<String, Action> actions = new HashMap<>();
    actions.put("CreateTopic", TopicActions::create);
    actions.put("DeleteTopic", TopicActions::delete);
    actions.put("ListTopics", TopicActions::list);
    actions.put("GetTopicAttributes", TopicActions::attributes);
    actions.put("SetTopicAttributes", TopicActions::setAttribute);
    actions.put("TagResource", SnsTags::add);
    actions.put("UntagResource", SnsTags::remove);
    actions.put("ListTagsForResource", SnsTags::list);
    actions.put("AddPermission", SnsPermissions::add);
    actions.put("RemovePermission", SnsPermissions::remove);
    actions.put("Subscribe", SubscriptionActions::subscribe);
    actions.put("ConfirmSubscription", SubscriptionActions::confirm);
    actions.put("Unsubscribe", SubscriptionActions::unsubscribe);
    actions.put("GetSubscriptionAttributes", SubscriptionActions::attributes);
    actions.put("SetSubscriptionAttributes", SubscriptionActions::setAttribute);
    actions.put("ListSubscriptions", SubscriptionActions::listAll);
    actions.put("ListSubscriptionsByTopic", SubscriptionActions::listOfTopic);
    actions.put("Publish", PublishActions::publish);
    actions.put("PublishBatch", PublishActions::publishBatch);
    return actions;
  }

  @Override
  public AwsException explain(Throwable failure) {
    return SnsErrors.explain(failure);
  }

  @Override
  public boolean allowsUnsigned(String action) {
    return action.equals("ConfirmSubscription");
  }

  /** An UnsubscribeURL has the random id of its subscription, which another site cannot know. */
  @Override
  public boolean allowsPlainGet(String action) {
    return action.equals("Unsubscribe") || AwsService.super.allowsPlainGet(action);
  }
}
