package dev.funes.http.records;

import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.http.web.HttpProblem;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A place in each partition of a topic, as {@code from} and {@code until} name it. */
sealed interface QueryPosition {
  static QueryPosition start() {
    return new Start();
  }

  static QueryPosition end() {
    return new BeforeEnd(0);
  }

  record Start() implements QueryPosition {}

  record Offset(long offset) implements QueryPosition {}

  record BeforeEnd(long records) implements QueryPosition {}

  record Time(long millis) implements QueryPosition {}

  /** Throws a {@link HttpProblem} that names the field. */
  static QueryPosition parse(String field, String text, long nowMillis) {
    if (text.equals("start")) {
      return start();
    } else if (text.equals("end")) {
      return end();
    } else if (text.matches("[0-9]{1,18}")) {
      return new Offset(Long.parseLong(text));
    } else if (text.matches("-[0-9]{1,18}")) {
      return new BeforeEnd(-Long.parseLong(text));
    }
    OptionalLong millis = QueryTimes.parse(text.replaceFirst("^@", ""), nowMillis);
    if (millis.isEmpty()) {
      throw HttpProblem.invalid(
          field,
          "%s must be start, end, an offset, -N for the last N records, or a time such as @2026-01-01T06:00:00Z, @1767247200000 or @-15m, was '%s'"
              .formatted(field, text));
    }
    return new Time(millis.getAsLong());
  }

  default @Nullable Long timeMillis() {
    return this instanceof Time(long millis) ? millis : null;
  }

  /**
   * Returns the offset of this position in each partition.
   *
   * @param logs the offsets that the partitions have; a result may lie outside them
   */
  default List<Long> offsets(TopicAccess topic, List<OffsetSpan> logs) {
    IntFunction<Long> offset =
        switch (this) {
          case Start() -> i -> logs.get(i).low();
          case Offset(long given) -> _ -> given;
          case BeforeEnd(long records) when records == 0 -> i -> logs.get(i).high();
          case BeforeEnd(long records) ->
              lookUp(
                  topic,
                  logs,
                  log -> OffsetQuery.shift(topic.name(), log.partition(), log.high(), -records));
          case Time(long millis) ->
              lookUp(topic, logs, log -> OffsetQuery.atTime(topic.name(), log.partition(), millis));
        };
    return IntStream.range(0, logs.size()).mapToObj(offset).toList();
  }

  private static IntFunction<Long> lookUp(
      TopicAccess topic, List<OffsetSpan> logs, Function<OffsetSpan, OffsetQuery> query) {
    List<OffsetResult.Found> found = topic.offsets(logs.stream().map(query).toList());
    return i -> found.get(i).offset();
  }
}
