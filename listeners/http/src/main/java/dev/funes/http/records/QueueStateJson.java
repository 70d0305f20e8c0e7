package dev.funes.http.records;

import dev.funes.proto.v1.QueueRecordState;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The state of a record in a queue, as the API returns it. */
record QueueStateJson(
    String name,
    String state,
    @Nullable Integer deliveryCount,
    @Nullable Long untilMillis,
    @Nullable String holder,
    @Nullable String reason,
    @Nullable String detail,
    @Nullable Long deadMillis,
    @Nullable String explanation) {
  static QueueStateJson of(QueueRecordState state) {
    return new QueueStateJson(
        state.getQueue(),
        word(state.getState()),
        state.hasDeliveryCount() ? state.getDeliveryCount() : null,
        state.hasUntilMillis() ? state.getUntilMillis() : null,
        emptyToNull(state.getHolder()),
        state.getReasonValue() == 0 ? null : word(state.getReason()),
        emptyToNull(state.getDetail()),
        state.hasDeadMillis() ? state.getDeadMillis() : null,
        emptyToNull(state.getExplanation()));
  }

  static String word(Enum<?> constant) {
    return constant
        .name()
        .replace("DEAD_LETTER_REASON_", "")
        .replace('_', '-')
        .toLowerCase(Locale.ROOT);
  }

  static @Nullable String emptyToNull(String text) {
    return text.isEmpty() ? null : text;
  }
}
