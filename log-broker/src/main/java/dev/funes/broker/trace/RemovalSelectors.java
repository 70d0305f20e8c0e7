package dev.funes.broker.trace;

import static dev.funes.broker.trace.TraceSelectors.require;

import dev.funes.broker.RemovalApi;
import dev.funes.cluster.Topic;
import dev.funes.filter.Filter;
import dev.funes.filter.InvalidFilterException;
import dev.funes.proto.v1.QueuePosition;
import dev.funes.proto.v1.RecordSelector;
import dev.funes.proto.v1.RemoveMessagesRequest;
import dev.funes.proto.v1.TraceMessagesRequest;
import dev.funes.record.LogRecord;
import java.util.List;
import java.util.function.Predicate;

/** Validates a removal, and decides which records it selects. */
final class RemovalSelectors {
  private RemovalSelectors() {}

  /** Throws a {@link BrokerException} that names the field. */
  static void check(RemoveMessagesRequest request) {
    require(
        request.hasExchange() || !request.getQueue().isEmpty(), "queue", "or exchange is required");
    require(
        request.hasExchange() || request.getVirtualHost().isEmpty(),
        "virtual_host",
        "applies only to an exchange");
    switch (request.getSelectorCase()) {
      case POSITIONS -> checkPositions(request);
      case KEY, MESSAGE_ID -> TraceSelectors.check(asTrace(request));
      case FILTER -> checkFilter(request.getFilter());
      case SELECTOR_NOT_SET ->
          throw TraceSelectors.invalid(
              "selector", "must be positions, a key, a message id or a filter");
    }
  }

  /** Selects every record for a filter, because the fetch applies that. */
  static Predicate<LogRecord> of(
      TraceCall call, RemoveMessagesRequest request, Topic topic, int partition) {
    Predicate<LogRecord> selected =
        request.hasFilter()
            ? _ -> true
            : TraceSelectors.of(call, asTrace(request), topic, partition);
    // An exchange's topic also has copies of the messages that it has routed.
    return request.hasExchange()
        ? selected.and(record -> !FoundRecord.wasRouted(record))
        : selected;
  }

  static RecordSelector hint(RemoveMessagesRequest request) {
    return request.hasFilter()
        ? RecordSelector.getDefaultInstance()
        : TraceSelectors.hint(asTrace(request));
  }

  private static TraceMessagesRequest asTrace(RemoveMessagesRequest request) {
    var trace = TraceMessagesRequest.newBuilder();
    return (request.hasKey()
            ? trace.setKey(request.getKey())
            : trace.setMessageId(request.getMessageId()))
        .build();
  }

  private static void checkPositions(RemoveMessagesRequest request) {
    List<QueuePosition> positions = request.getPositions().getPositionsList();
    require(
        !positions.isEmpty() && positions.size() <= RemovalApi.POSITIONS_MAX,
        "positions",
        "must have 1 to %d entries, has %d".formatted(RemovalApi.POSITIONS_MAX, positions.size()));
    require(
        positions.stream().allMatch(each -> each.getOffset() >= 0),
        "positions",
        "must have offsets of 0 or more");
    require(request.getCursor().isEmpty(), "cursor", "cannot be combined with positions");
  }

  private static void checkFilter(String filter) {
    try {
      var _ = Filter.compile(filter);
    } catch (InvalidFilterException e) {
      throw TraceSelectors.invalid("filter", String.valueOf(e.getMessage()));
    }
  }
}
