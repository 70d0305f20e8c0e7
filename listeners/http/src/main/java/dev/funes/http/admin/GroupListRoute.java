package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.http.admin.GroupResponses.Summary;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.InputChecks;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.GroupActivity;
import dev.funes.proto.v1.GroupState;
import dev.funes.proto.v1.GroupSummary;
import dev.funes.proto.v1.ListGroupsRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists consumer groups. If a coordinator does not respond, it lists those of the latest sample.
 */
record GroupListRoute(Broker broker) implements HttpRoute.Handler {
  private static final List<String> STATES =
      Stream.of(GroupState.values())
          .filter(state -> state != GroupState.UNRECOGNIZED)
          .map(ApiValues::name)
          .toList();

  private static final Map<String, ListQuery.Key<Summary>> KEYS =
      Map.of(
          "name", ListQuery.key(Summary::name),
          "state", ListQuery.key(Summary::state),
          "memberCount", ListQuery.key(Summary::memberCount),
          "lagRecords", ListQuery.key(Summary::lagRecords),
          "lagMillis", ListQuery.key(Summary::lagMillis),
          "recordsPerSecond", ListQuery.key(Summary::recordsPerSecond));

  @Override
  public WebResponse handle(WebRequest request) {
    request.allowQuery("search", "state", "sort", "order", "offset", "limit");
    ListQuery listing = ListQuery.of(request, KEYS.keySet(), "name");
    Optional<String> state = InputChecks.oneOf(request, "state", STATES);
    VisibleActivity sample = VisibleActivity.latest(broker, request);
    Optional<GroupResponses.Page> current =
        state.isEmpty() && listing.sort().equals("name")
            ? byName(request, listing, sample)
            : BestEffort.groups(broker, request, ListGroupsRequest.newBuilder())
                .map(all -> withLags(listing.matching(all, GroupSummary::getGroup), sample))
                .map(found -> page(found, listing, state, sample, false));
    return WebResponse.json(
        current.orElseGet(
            () -> page(sample.groups(listing::matches), listing, state, sample, true)));
  }

  /** Reads the names of all groups, and the state of those on the page. */
  private Optional<GroupResponses.Page> byName(
      WebRequest request, ListQuery listing, VisibleActivity sample) {
    return BestEffort.groups(broker, request, ListGroupsRequest.newBuilder().setNamesOnly(true))
        .map(all -> listing.matching(all, GroupSummary::getGroup))
        .flatMap(found ->
            BestEffort.refreshed(
                    broker, request, withLags(listing.page(listing.directed(found)), sample))
                .map(groups -> listing.directed(groups).stream().map(Summary::of).toList())
                .map(rows ->
                    new GroupResponses.Page(found.size(), sample.timeMillis(), false, rows)));
  }

  private static List<GroupActivity> withLags(List<GroupSummary> groups, VisibleActivity sample) {
    Set<String> names = groups.stream().map(GroupSummary::getGroup).collect(Collectors.toSet());
    return VisibleActivity.withLags(groups, sample.groups(names::contains));
  }

  private static GroupResponses.Page page(
      List<GroupActivity> groups,
      ListQuery listing,
      Optional<String> state,
      VisibleActivity sample,
      boolean stale) {
    List<Summary> found =
        groups.stream()
            .map(Summary::of)
            .filter(group -> state.map(group.state()::equals).orElse(true))
            .toList();
    return new GroupResponses.Page(
        found.size(), sample.timeMillis(), stale, listing.sortedPage(found, KEYS));
  }
}
