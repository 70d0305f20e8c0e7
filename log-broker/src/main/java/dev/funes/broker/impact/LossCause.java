package dev.funes.broker.impact;

import dev.funes.broker.dependants.VisibleNames;
import dev.funes.proto.v1.AffectedResource;
import dev.funes.proto.v1.RecordLoss;
import java.util.Locale;

/** Why records would be lost. */
enum LossCause {
  DELETION("would be deleted with it"),
  TRIM("would be deleted"),
  PURGE("would be purged"),
  RETENTION("would be deleted by retention"),
  EXPIRY("would no longer be kept indefinitely, and expire later"),
  COMPACTION("would be deleted by compaction, which keeps the last of each key"),
  TTL("would expire and be discarded"),
  LENGTH_LIMIT("would exceed the length limit and be discarded"),
  UNROUTABLE("would be dropped unless a binding of the dead-letter exchange matches"),
  FILTER("would be skipped by the new filter"),
  UNUSED_QUEUE("would be deleted with it, unless a client uses it before it expires");

  private final String phrase;

  LossCause(String phrase) {
    this.phrase = phrase;
  }

  RecordLoss.Builder of(AffectedResource resource, long records, boolean upperBound) {
    String noun = resource.getKind().equals("topic") ? "record" : "message";
    return RecordLoss.newBuilder()
        .setResource(resource)
        .setCause(name().toLowerCase(Locale.ROOT).replace('_', '-'))
        .setRecords(records)
        .setUpperBound(upperBound)
        .setSideEffect(this != DELETION && this != TRIM && this != PURGE)
        .setDescription(
            "%s: %s%s %s"
                .formatted(
                    VisibleNames.text(resource),
                    upperBound ? "up to " : "",
                    ImpactReport.count(records, noun),
                    phrase));
  }
}
