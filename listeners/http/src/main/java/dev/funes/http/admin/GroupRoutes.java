package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.http.admin.GroupJson.PartitionRow;
import dev.funes.http.admin.GroupJson.Summary;
import dev.funes.http.web.Inputs;
import dev.funes.http.web.Request;
import dev.funes.http.web.Response;
import dev.funes.http.web.Route;
import dev.funes.proto.v1.DeleteGroupRequest;
import dev.funes.proto.v1.DescribeGroupRequest;
import dev.funes.proto.v1.DescribeGroupResponse;
import dev.funes.proto.v1.GroupState;
import dev.funes.proto.v1.GroupSummary;
import dev.funes.proto.v1.PauseGroupRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The routes that list, describe, pause and delete consumer groups. */
record GroupRoutes(Broker broker) {
  private static final List<String> STATES =
      Stream.of(GroupState.values())
          .filter(state -> state != GroupState.UNRECOGNIZED)
          .map(Values::name)
          .toList();

  private static final Map<String, Listing.Key<Summary>> GROUP_KEYS =
      Map.of(
          "name", Listing.key(Summary::name),
          "state", Listing.key(Summary::state),
          "memberCount", Listing.key(Summary::memberCount),
          "lagRecords", Listing.key(Summary::lagRecords),
          "lagMillis", Listing.key(Summary::lagMillis),
          "recordsPerSecond", Listing.key(Summary::recordsPerSecond));

  private static final Comparator<PartitionRow> BY_PARTITION =
      Comparator.comparing(PartitionRow::topic).thenComparingInt(PartitionRow::partition);

  private static final Map<String, Listing.Key<PartitionRow>> PARTITION_KEYS =
      Map.of(
          "partition", descending -> descending ? BY_PARTITION.reversed() : BY_PARTITION,
          "lagRecords", Listing.key(PartitionRow::lagRecords),
          "lagMillis", Listing.key(PartitionRow::lagMillis));

  List<Route> routes() {
    return List.of(
        Route.get(AdminRoutes.GROUPS, this::list),
        Route.get(AdminRoutes.GROUP, this::get),
        Route.delete(AdminRoutes.GROUP, this::delete),
        Route.post(AdminRoutes.GROUP + "/pause", request -> pause(request, true)),
        Route.post(AdminRoutes.GROUP + "/resume", request -> pause(request, false)),
        Route.get(AdminRoutes.GROUP + "/partitions", this::partitions));
  }

  private Response list(Request request) {
    request.allowQuery("search", "state", "sort", "order", "offset", "limit");
    Listing listing = Listing.of(request, GROUP_KEYS.keySet(), "name");
    Optional<String> state = Inputs.oneOf(request, "state", STATES);
    Optional<List<GroupSummary>> current = BestEffort.groups(broker, request);
    Sample sample = Sample.latest(broker, request);

    List<Summary> groups =
        current.orElseGet(sample::groups).stream()
            .filter(group -> listing.matches(group.getGroup()))
            .map(group -> Summary.of(group, sample))
            .filter(group -> state.map(group.state()::equals).orElse(true))
            .toList();
    return Response.json(
        new GroupJson.Page(
            groups.size(),
            sample.timeMillis(),
            current.isEmpty(),
            listing.sortedPage(groups, GROUP_KEYS)));
  }

  private Response get(Request request) {
    request.allowQuery();
    return Response.json(GroupJson.Details.of(describe(request)));
  }

  private Response partitions(Request request) {
    request.allowQuery("topic", "sort", "order", "offset", "limit");
    Listing listing = Listing.of(request, PARTITION_KEYS.keySet(), "partition");
    Optional<String> topic = request.query("topic");
    List<PartitionRow> partitions =
        describe(request).getPartitionsList().stream()
            .filter(partition -> topic.map(partition.getTopic()::equals).orElse(true))
            .map(PartitionRow::of)
            .toList();
    return Response.json(
        new GroupJson.PartitionPage(
            partitions.size(), listing.sortedPage(partitions, PARTITION_KEYS)));
  }

  private DescribeGroupResponse describe(Request request) {
    DescribeGroupRequest describe =
        DescribeGroupRequest.newBuilder().setGroup(request.path("group")).build();
    return request.call(() -> broker.groups().describe(request.context(), describe));
  }

  private Response delete(Request request) {
    request.allowQuery();
    Inputs.requireNoBody(request);
    DeleteGroupRequest delete =
        DeleteGroupRequest.newBuilder().setGroup(request.path("group")).build();
    request.call(() -> broker.groups().delete(request.context(), delete));
    return Response.noContent();
  }

  private Response pause(Request request, boolean paused) {
    request.allowQuery();
    Inputs.requireNoBody(request);
    PauseGroupRequest pause =
        PauseGroupRequest.newBuilder().setGroup(request.path("group")).setPaused(paused).build();
    request.call(() -> broker.groups().pause(request.context(), pause));
    return Response.noContent();
  }
}
