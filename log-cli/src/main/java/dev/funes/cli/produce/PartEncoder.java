package dev.funes.cli.produce;

import static java.util.Objects.requireNonNull;

import dev.funes.cli.common.Terminal;
import dev.funes.cli.format.InputRecord;
import dev.funes.client.ConvertedValue;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.record.EncodedPart;
import dev.funes.record.SchemaHeader;
import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Has a node encode either the keys or the values of an input, in batches. One thread calls it. */
final class PartEncoder {
  /**
   * The result for one document.
   *
   * @param part null if the document was not encoded
   * @param problem completes a sentence about the document
   */
  record Result(@Nullable EncodedPart part, String problem) {}

  private final String subject;
  private final BiFunction<List<byte[]>, List<String>, List<ConvertedValue>> request;
  private Iterator<ConvertedValue> results = Collections.emptyIterator();
  private @Nullable String denial;

  PartEncoder(
      String subject, BiFunction<List<byte[]>, List<String>, List<ConvertedValue>> request) {
    this.subject = subject;
    this.request = request;
  }

  String subject() {
    return subject;
  }

  /** Throws {@link FunesException} if the node rejects every request. */
  void check() {
    var _ = request.apply(List.of(new byte[0]), List.of());
  }

  /** A denial is only a result, because input that stays unchanged needs no rule on the subject. */
  void encode(SchemaHeader which, List<InputRecord> records) throws IOException {
    try {
      if (denial == null) {
        results =
            request
                .apply(
                    records.stream()
                        .map(each ->
                            requireNonNull(which == SchemaHeader.KEY ? each.key() : each.value()))
                        .toList(),
                    records.stream().map(each -> each.origins().getOrDefault(which, "")).toList())
                .iterator();
      }
    } catch (FunesException e) {
      if (e.code() != ErrorCode.PERMISSION_DENIED) {
        throw new IOException(e.getMessage(), e); // The delivery then finishes the earlier records.
      }
      denial = "cannot be encoded: " + e.getMessage();
    }
  }

  /** Returns the result for the next document of the last batch. */
  Result next() {
    if (denial != null) {
      return new Result(null, denial);
    }
    ConvertedValue result = results.next();
    String problem = result.problem();
    return new Result(
        result.part(),
        problem == null ? "" : "does not match the topic's schema: " + Terminal.printable(problem));
  }
}
