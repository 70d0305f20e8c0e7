package dev.funes.aws.api;

import dev.funes.concurrent.Futures;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The rules that the batch actions of SQS and SNS share. */
public final class BatchActionRules {
  public static final int ENTRIES_MAX = 10;

  private static final Pattern ID = Pattern.compile("[A-Za-z0-9_-]{1,80}");

  private BatchActionRules() {}

  /**
   * Checks the number and the ids of a batch's entries.
   *
   * @param codePrefix precedes the names of errors in the query protocol
   */
  public static void check(List<ActionParams> entries, String codePrefix) {
    if (entries.isEmpty()) {
      throw error(codePrefix, "EmptyBatchRequest", "the batch must have at least one entry");
    }
    if (entries.size() > ENTRIES_MAX) {
      throw error(
          codePrefix,
          "TooManyEntriesInBatchRequest",
          "a batch must have at most %d entries, had %d".formatted(ENTRIES_MAX, entries.size()));
    }
    Set<String> ids = new HashSet<>();
    for (ActionParams entry : entries) {
      String id = entry.text("Id").orElse("");
      if (!ID.matcher(id).matches()) {
        throw error(
            codePrefix,
            "InvalidBatchEntryId",
            "an entry's Id must be 1 to 80 letters, digits, hyphens or underscores, was "
                + AwsText.quoted(id));
      }
      if (!ids.add(id)) {
        throw error(
            codePrefix,
            "BatchEntryIdsNotDistinct",
            "two entries have the Id " + AwsText.quoted(id));
      }
    }
  }

  /** Returns a completed future for each entry, which has failed if the reader rejected it. */
  public static <T> List<CompletableFuture<T>> read(
      List<ActionParams> entries, Function<ActionParams, T> reader) {
    return entries.stream()
        .map(entry -> Futures.call(() -> CompletableFuture.completedFuture(reader.apply(entry))))
        .toList();
  }

  /** Returns the entries that {@link #read} has accepted. */
  public static <T> Stream<T> valid(List<CompletableFuture<T>> read) {
    return read.stream()
        .filter(each -> !each.isCompletedExceptionally())
        .map(CompletableFuture::resultNow);
  }

  /** Checks the size of all messages of a batch together. */
  public static void checkBytes(int bytes, int max, String codePrefix) {
    if (bytes > max) {
      throw error(
          codePrefix,
          "BatchRequestTooLong",
          "the messages of a batch must have at most %d bytes together, had %d"
              .formatted(max, bytes));
    }
  }

  /**
   * Waits for the outcome of each entry, and lists it with the entry's id.
   *
   * @param outcomes one for each entry
   */
  public static CompletableFuture<ActionResult> collect(
      List<ActionParams> entries,
      List<CompletableFuture<ActionResult>> outcomes,
      CollectionShape successful,
      CollectionShape failed,
      Function<Throwable, AwsException> explain) {
    return Futures.ended(Futures.all(outcomes))
        .thenApply(_ -> {
          List<ActionResult> successes = new ArrayList<>();
          List<ActionResult> failures = new ArrayList<>();
          for (int i = 0; i < entries.size(); i++) {
            String id = entries.get(i).required("Id");
            CompletableFuture<ActionResult> outcome = outcomes.get(i);
            if (outcome.isCompletedExceptionally()) {
              AwsException error = explain.apply(outcome.exceptionNow());
              failures.add(
                  new ActionResult()
                      .put("Id", id)
                      .put("SenderFault", error.isSenderFault())
                      .put("Code", error.code())
                      .put("Message", error.getMessage()));
            } else {
              successes.add(outcome.resultNow().put("Id", id));
            }
          }
          return new ActionResult().put(successful, successes).put(failed, failures);
        });
  }

  private static AwsException error(String codePrefix, String type, String message) {
    return new AwsException(400, codePrefix + type, type, message);
  }
}
