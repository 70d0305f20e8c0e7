package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.http.web.WebRequest;
import dev.funes.proto.v1.GetActivityRequest;
import dev.funes.proto.v1.GetActivityResponse;
import dev.funes.proto.v1.GroupActivity;
import dev.funes.proto.v1.GroupSummary;
import dev.funes.proto.v1.QueueThroughput;
import dev.funes.proto.v1.TopicActivity;
import dev.funes.proto.v1.TopicLag;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The latest activity sample, as one principal may see it, indexed by name. */
final class VisibleActivity {
  private final GetActivityResponse activity;
  private final Map<String, TopicActivity> topics = new HashMap<>();
  private final Map<String, GroupActivity> groups = new HashMap<>();

  VisibleActivity(GetActivityResponse activity) {
    this.activity = activity;
    activity.getTopicsList().forEach(topic -> topics.put(topic.getTopic(), topic));
    activity.getGroupsList().forEach(group -> groups.put(group.getGroup(), group));
  }

  /** Returns an empty sample if none is available. */
  static VisibleActivity latest(Broker broker, WebRequest request) {
    return read(broker, request, GetActivityRequest.getDefaultInstance());
  }

  /** Returns the known rates by queue name. */
  static Map<String, QueueThroughput> queueRates(Broker broker, WebRequest request) {
    GetActivityRequest get = GetActivityRequest.newBuilder().setWithQueueRates(true).build();
    return read(broker, request, get).activity.getQueueRatesMap();
  }

  private static VisibleActivity read(Broker broker, WebRequest request, GetActivityRequest get) {
    return new VisibleActivity(
        BestEffort.read(request, () -> broker.activity().latest(request.context(), get))
            .orElse(GetActivityResponse.getDefaultInstance()));
  }

  @Nullable Long timeMillis() {
    return ApiValues.nonZero(activity.getTimeMillis());
  }

  GetActivityResponse activity() {
    return activity;
  }

  /** Returns the default instance if the topic has not been sampled. */
  TopicActivity topic(String name) {
    return topics.getOrDefault(name, TopicActivity.getDefaultInstance());
  }

  /** Returns no topics if the group has not been sampled. */
  List<TopicLag> lags(String group) {
    return groups.getOrDefault(group, GroupActivity.getDefaultInstance()).getTopicsList();
  }

  /** The groups at the time of the sample, ordered by name. */
  List<GroupSummary> groups() {
    return activity.getGroupsList().stream()
        .map(
            group ->
                GroupSummary.newBuilder()
                    .setGroup(group.getGroup())
                    .setState(group.getState())
                    .setMemberCount(group.getMemberCount())
                    .build())
        .toList();
  }
}
