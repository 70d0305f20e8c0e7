package dev.funes.http.admin;

import dev.funes.proto.v1.Rates;
import org.jspecify.annotations.Nullable;

/** The schema Rates. */
record RatesJson(
    double producedRecords,
    double producedBytes,
    double fetchedRecords,
    double fetchedBytes,
    double errors) {
  static @Nullable RatesJson when(boolean isKnown, Rates rates) {
    return ApiValues.when(
        isKnown,
        new RatesJson(
            rates.getProducedRecords(),
            rates.getProducedBytes(),
            rates.getFetchedRecords(),
            rates.getFetchedBytes(),
            rates.getErrors()));
  }
}
