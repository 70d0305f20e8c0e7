package dev.funes.http.admin;

import dev.funes.broker.ActivitySample;
import dev.funes.broker.Broker;
import dev.funes.http.web.WebRequest;
import dev.funes.proto.v1.GetActivityResponse;
import dev.funes.proto.v1.GroupActivity;
import dev.funes.proto.v1.GroupSummary;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueSample;
import dev.funes.proto.v1.TopicActivity;
import dev.funes.proto.v1.TopicLag;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The latest activity sample, as one principal may see it. It is empty if none is available. */
record VisibleActivity(Optional<ActivitySample> sample) {
  static VisibleActivity latest(Broker broker, WebRequest request) {
    return new VisibleActivity(
        BestEffort.read(request, () -> broker.activity().sample(request.context())));
  }

  @Nullable Long timeMillis() {
    return ApiValues.nonZero(cluster().getTimeMillis());
  }

  GetActivityResponse cluster() {
    return sample.map(ActivitySample::cluster).orElse(GetActivityResponse.getDefaultInstance());
  }

  ActivitySample.Totals totals() {
    return sample.map(ActivitySample::totals).orElse(new ActivitySample.Totals(0, 0, 0));
  }

  /** Returns the default instance if the topic has not been sampled. */
  TopicActivity topic(String name) {
    return sample.map(each -> each.topic(name)).orElse(TopicActivity.getDefaultInstance());
  }

  Optional<QueueSample> queue(Queue queue) {
    return sample.flatMap(each -> each.queue(queue));
  }

  List<GroupActivity> groups(Predicate<String> names) {
    return sample.map(each -> each.groups(names)).orElse(List.of());
  }

  List<GroupActivity> groupsOf(Set<Long> topicIds) {
    return sample.map(each -> each.groupsOf(topicIds)).orElse(List.of());
  }

  /** Returns the current groups, each with its sampled lag if it has one. */
  static List<GroupActivity> withLags(List<GroupSummary> current, List<GroupActivity> sampled) {
    Map<String, List<TopicLag>> lags = new HashMap<>();
    sampled.forEach(group -> lags.put(group.getGroup(), group.getTopicsList()));
    return current.stream()
        .map(group ->
            GroupActivity.newBuilder()
                .setGroup(group.getGroup())
                .setState(group.getState())
                .setMemberCount(group.getMemberCount())
                .addAllTopics(lags.getOrDefault(group.getGroup(), List.of()))
                .build())
        .toList();
  }
}
