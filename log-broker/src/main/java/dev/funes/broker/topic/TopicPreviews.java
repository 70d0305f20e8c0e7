package dev.funes.broker.topic;

import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicConfig;
import dev.funes.cluster.TopicConfigs;
import dev.funes.proto.v1.AlterTopicConfigsRequest;
import dev.funes.proto.v1.AlterTopicRequest;
import dev.funes.replication.node.Replica;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Gives a topic as a request would leave it, apart from its schema. Throws BrokerException. */
public record TopicPreviews(Replica replica) {

  public Topic after(Topic topic, AlterTopicRequest request) {
    return after(topic, new ConfigRequests.Changes(ConfigRequests.of(request, topic), List.of()));
  }

  public Topic after(Topic topic, AlterTopicConfigsRequest request) {
    return after(topic, ConfigRequests.of(request, topic));
  }

  private Topic after(Topic topic, ConfigRequests.Changes changes) {
    TierMapping.requireNoCompaction(replica, topic, changes);
    Map<String, String> configs = new HashMap<>(topic.explicitConfigs());
    changes.remove().forEach(configs::remove);
    configs.putAll(changes.set());
    // A change that is assessed together with this one may register the subject.
    for (TopicConfig kept : List.of(TopicConfig.SCHEMA_SUBJECT, TopicConfig.SCHEMA_MODE)) {
      configs.compute(kept.key(), (key, _) -> topic.configs().get(key));
    }
    return topic.with(TopicConfigs.override(TopicConfigs.DEFAULT_SETTINGS, configs), configs);
  }
}
