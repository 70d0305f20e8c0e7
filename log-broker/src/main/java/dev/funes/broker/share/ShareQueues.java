package dev.funes.broker.share;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.QueueAttributes;
import dev.funes.broker.QueueLookup;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicName;
import dev.funes.proto.v1.CreateQueueRequest;
import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.DeadLetterTopic;
import dev.funes.proto.v1.Queue;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Names and finds the queue of a share group and a topic. */
public final class ShareQueues {
  /** The attribute that names the group which owns a queue. */
  private static final String OWNER = QueueAttributes.SHARE_GROUP;

  private static final int PREFIX_LENGTH_MAX = 200;
  private static final Pattern FORBIDDEN = Pattern.compile("[^a-zA-Z0-9._-]");

  private ShareQueues() {}

  /** Returns the group that has created the queue, if there is one. */
  public static Optional<String> ownerOf(Queue queue) {
    return Optional.ofNullable(queue.getAttributesMap().get(OWNER))
        .filter(group -> owns(group, queue));
  }

  /** In order of preference. The last is for when the others are taken or not valid. */
  private static List<String> names(String group, String topic, long topicId) {
    byte[] identity = (topicId + ":" + group).getBytes(StandardCharsets.UTF_8);
    return Stream.of(
            group, group + "." + topic, prefix(group) + "." + UUID.nameUUIDFromBytes(identity))
        .filter(name -> TopicName.problem(name) == null)
        .toList();
  }

  /** The start of all names of a group. */
  public static String prefix(String group) {
    String cleaned = FORBIDDEN.matcher(group).replaceAll("_");
    return cleaned.substring(0, Math.min(cleaned.length(), PREFIX_LENGTH_MAX));
  }

  /**
   * Any creator can set the attribute. A group never creates a topic, so it does not own a queue
   * whose deletion would delete one.
   */
  public static boolean owns(String group, Queue queue) {
    return !queue.getOwnsTopic() && group.equals(queue.getAttributesMap().get(OWNER));
  }

  /**
   * Adds the dead-letter topic of the group that has created the queue, unless the queue has
   * another place for its dead letters. The name must be one of the group's, because anybody can
   * give a queue the attribute.
   */
  public static Queue withDeadLetterTopic(Queue queue, Catalog catalog) {
    String id = queue.getAttributesMap().get(OWNER);
    if (id == null || !owns(id, queue) || !keepsDeadLetters(queue)) {
      return queue;
    }
    DeadLetterTopic target = ShareGroupStore.read(catalog, id).deadLetterTopic();
    return target != null
            && names(id, queue.getTopic(), queue.getTopicId()).contains(queue.getName())
        ? queue.toBuilder().setDeadLetterTopic(target).build()
        : queue;
  }

  public static boolean keepsDeadLetters(Queue queue) {
    return queue.getSettings().getDeadLetters().getAction() == DeadLetterPolicy.Action.KEEP;
  }

  /** The group's own queue goes first. A queue that another group owns is never joined. */
  public static @Nullable Queue select(QueueLookup queues, String group, Topic topic) {
    Queue joined = null;
    for (String name : names(group, topic.name(), topic.topicId())) {
      Queue queue = queues.byName(name);
      if (queue == null || queue.getTopicId() != topic.topicId()) {
        continue;
      }
      if (owns(group, queue)) {
        return queue;
      }
      if (joined == null && !queue.containsAttributes(OWNER) && !queue.getInternal()) {
        joined = queue;
      }
    }
    return joined;
  }

  /** Returns the request that creates the group's queue, or throws QUEUE_EXISTS. */
  public static CreateQueueRequest.Builder creation(
      QueueLookup queues, ShareGroup group, Topic topic) {
    // A queue named like a dead-letter target would let a reader of its topic write to it.
    String name =
        names(group.id(), topic.name(), topic.topicId()).stream()
            .filter(each -> queues.byName(each) == null && !queues.isDeadLetterTarget(each))
            .findFirst()
            .orElse(null);
    // Checked after the name is chosen, so that concurrent members cannot create two queues.
    if (name == null || select(queues, group.id(), topic) != null) {
      throw new BrokerException(
          BrokerErrors.of(
              ErrorCode.QUEUE_EXISTS, "other queues have the names that the group can use"));
    }
    return CreateQueueRequest.newBuilder()
        .setName(name)
        .setTopic(topic.name())
        .setSettings(group.queueSettings())
        .putAllAttributes(group.queueAttributes())
        .putAttributes(OWNER, group.id());
  }

  /**
   * The context for a queue operation that the caller has authorized, and will audit and charge.
   * The broker would check the queue's name, but Kafka's rules name the group.
   */
  public static RequestContext authorized(RequestContext client) {
    return new RequestContext(client.principal(), client.connection(), false, true);
  }
}
