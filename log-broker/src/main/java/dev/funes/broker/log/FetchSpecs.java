package dev.funes.broker.log;

import com.google.protobuf.ByteString;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.FetchRange;
import dev.funes.broker.FetchSpec;
import dev.funes.broker.select.TermQuery;
import dev.funes.cluster.TopicName;
import dev.funes.filter.Filter;
import dev.funes.filter.InvalidFilterException;
import dev.funes.filter.RequiredKeys;
import dev.funes.filter.ValueDecoder;
import dev.funes.proto.v1.RecordSelector;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Validates a {@link FetchSpec}. */
final class FetchSpecs {
  private static final int RESPONSE_BYTES_DEFAULT = 1 << 20;
  private static final int RESPONSE_BYTES_MAX = 16 << 20;
  private static final int PARTITIONS_MAX = 10_000;

  private FetchSpecs() {}

  /** Returns the form of the results; throws {@link BrokerException} that names the field. */
  static FetchPump.ResultFormat validate(FetchSpec spec, ValueDecoder decoder) {
    List<FetchRange> ranges = spec.ranges();
    require(!ranges.isEmpty(), "partitions", "partitions must have at least one entry");
    require(
        ranges.size() <= PARTITIONS_MAX,
        "partitions",
        "partitions must have at most " + PARTITIONS_MAX + " entries");
    require(
        spec.responseBytesMax() >= 0,
        "response_bytes_max",
        "response_bytes_max must be 0 or more, was " + spec.responseBytesMax());
    Set<Map.Entry<String, Integer>> seen = new HashSet<>();
    for (int i = 0; i < ranges.size(); i++) {
      validate("partitions[" + i + "]", ranges.get(i), seen);
    }
    Filter filter = filter(spec, decoder);
    RequiredKeys keys = filter == null ? null : filter.requiredKeys();
    TermQuery query = TermQuery.of(keys == null ? spec.selector() : selector(keys));
    require(
        query == null || spec.decoded(),
        "selector",
        "selector requires the format FETCH_FORMAT_RECORDS");
    return new FetchPump.ResultFormat(
        responseBytesMax(spec), spec.decoded(), filter, query, spec.times());
  }

  private static RecordSelector selector(RequiredKeys required) {
    return RecordSelector.newBuilder()
        .setField(RecordSelector.Field.FIELD_KEY)
        .addAllValues(required.keys().stream().map(ByteString::copyFrom).toList())
        .setFramedKeys(required.mayBeDecoded())
        .build();
  }

  private static void validate(
      String field, FetchRange range, Set<Map.Entry<String, Integer>> seen) {
    String problem = TopicName.problem(range.topic());
    require(problem == null, field + ".topic", String.valueOf(problem));
    require(
        range.offset() >= 0,
        field + ".offset",
        field + ".offset must be 0 or more, was " + range.offset());
    require(
        range.untilOffset() >= range.offset(),
        field + ".until_offset",
        field + ".until_offset must not be less than offset");
    require(
        seen.add(Map.entry(range.topic(), range.partition())),
        field,
        field + " is a duplicate of partition " + range.partition() + " of " + range.topic());
  }

  static int responseBytesMax(FetchSpec spec) {
    int bytes = spec.responseBytesMax();
    return bytes == 0 ? RESPONSE_BYTES_DEFAULT : Math.min(bytes, RESPONSE_BYTES_MAX);
  }

  private static @Nullable Filter filter(FetchSpec spec, ValueDecoder decoder) {
    if (spec.filter().isEmpty()) {
      return null;
    }
    require(spec.decoded(), "filter", "filter requires the format FETCH_FORMAT_RECORDS");
    try {
      return Filter.compile(spec.filter(), decoder);
    } catch (InvalidFilterException e) {
      throw new BrokerException(BrokerErrors.invalid("filter", "filter " + e.getMessage()));
    }
  }

  private static void require(boolean holds, String field, String message) {
    if (!holds) {
      throw new BrokerException(BrokerErrors.invalid(field, message));
    }
  }
}
