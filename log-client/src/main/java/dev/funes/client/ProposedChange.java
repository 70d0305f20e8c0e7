package dev.funes.client;

import dev.funes.proto.v1.AlterTopicRequest;
import dev.funes.proto.v1.AssessedChange;
import dev.funes.proto.v1.CreateQueueRequest;
import dev.funes.proto.v1.DeleteExchangeRequest;
import dev.funes.proto.v1.PurgeQueueRequest;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** A change for {@link Admin#assess}. Creating or assessing one changes nothing. Immutable. */
public final class ProposedChange {
  final AssessedChange message;

  private ProposedChange(AssessedChange.Builder message) {
    this.message = message.build();
  }

  /** See {@link Admin#alterTopic}. */
  public static ProposedChange alterTopic(
      String topic, TopicSettings settings, CleanupSettings cleanup, LocalRetention local) {
    return new ProposedChange(
        AssessedChange.newBuilder()
            .setAlterTopic(
                AlterTopicRequest.newBuilder()
                    .setName(topic)
                    .setSettings(ToProto.settings(settings))
                    .setCleanup(CleanupMessages.toProto(cleanup))
                    .setLocalRetention(local.toProto())));
  }

  /** See {@link Admin#alterTopicConfigs}. */
  public static ProposedChange alterTopicConfigs(
      String topic, Map<String, String> set, Collection<String> delete) {
    return new ProposedChange(
        AssessedChange.newBuilder()
            .setAlterTopicConfigs(TopicCalls.configChanges(topic, set, delete)));
  }

  /** Turns a mirror into an ordinary topic, to which retention applies. */
  public static ProposedChange promoteMirror(String topic) {
    return new ProposedChange(AssessedChange.newBuilder().setPromoteMirror(topic));
  }

  /** Deletes the records before a position in each of these partitions. */
  public static ProposedChange trimTopic(String topic, Map<Integer, LogPosition> before) {
    return new ProposedChange(
        AssessedChange.newBuilder().setTrimTopic(TopicCalls.trims(before).setName(topic)));
  }

  /** Deletes a topic with its queues and its exchange. */
  public static ProposedChange deleteTopic(String topic) {
    return new ProposedChange(AssessedChange.newBuilder().setDeleteTopic(topic));
  }

  /** Adds a queue, which keeps the topic if that topic's owner is deleted. */
  public static ProposedChange createQueue(String queue, String topic) {
    return new ProposedChange(
        AssessedChange.newBuilder()
            .setCreateQueue(CreateQueueRequest.newBuilder().setName(queue).setTopic(topic)));
  }

  /** See {@link QueueAdmin#alter}. */
  public static ProposedChange alterQueue(String queue, QueueSettings settings) {
    return new ProposedChange(
        AssessedChange.newBuilder().setAlterQueue(QueueAdmin.alteration(queue, settings)));
  }

  /** See {@link QueueAdmin#purge}. */
  public static ProposedChange purgeQueue(String queue) {
    return new ProposedChange(
        AssessedChange.newBuilder().setPurgeQueue(PurgeQueueRequest.newBuilder().setQueue(queue)));
  }

  /** See {@link QueueAdmin#delete}. */
  public static ProposedChange deleteQueue(String queue) {
    return new ProposedChange(AssessedChange.newBuilder().setDeleteQueue(queue));
  }

  /** See {@link ExchangeAdmin#delete}. */
  public static ProposedChange deleteExchange(String virtualHost, String name) {
    return new ProposedChange(
        AssessedChange.newBuilder()
            .setDeleteExchange(
                DeleteExchangeRequest.newBuilder().setVirtualHost(virtualHost).setName(name)));
  }

  /** See {@link PolicyAdmin#set}. */
  public static ProposedChange setPolicy(Policy policy) {
    return new ProposedChange(
        AssessedChange.newBuilder().setChangePolicies(PolicyAdmin.setting(List.of(policy))));
  }

  /** See {@link PolicyAdmin#delete}. */
  public static ProposedChange deletePolicy(String virtualHost, String name, boolean operator) {
    return new ProposedChange(
        AssessedChange.newBuilder()
            .setChangePolicies(PolicyAdmin.deletion(virtualHost, name, operator)));
  }

  /** See {@link Admin#deleteGroup}. */
  public static ProposedChange deleteGroup(String group) {
    return new ProposedChange(AssessedChange.newBuilder().setDeleteGroup(group));
  }
}
