package dev.funes.cli.produce;

import dev.funes.cli.common.Terminal;
import dev.funes.client.ConvertedValue;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Has a node encode either the keys or the values of an input, in batches. One thread calls it. */
final class PartEncoder {
  /**
   * The result for one document.
   *
   * @param bytes null if the document was not encoded
   * @param problem completes a sentence about the document
   */
  @SuppressWarnings("ArrayRecordComponent") // Results are not compared.
  record Result(byte @Nullable [] bytes, String problem) {}

  private final String subject;
  private final Function<List<byte[]>, List<ConvertedValue>> request;
  private Iterator<ConvertedValue> results = Collections.emptyIterator();
  private @Nullable String denial;

  PartEncoder(String subject, Function<List<byte[]>, List<ConvertedValue>> request) {
    this.subject = subject;
    this.request = request;
  }

  String subject() {
    return subject;
  }

  /** Throws {@link FunesException} if the node rejects every request. */
  void check() {
    var _ = request.apply(List.of(new byte[0]));
  }

  /** A denial is only a result, because input that stays unchanged needs no rule on the subject. */
  void encode(List<byte[]> documents) throws IOException {
    try {
      if (denial == null) {
        results = request.apply(documents).iterator();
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
        result.value(),
        problem == null ? "" : "does not match the topic's schema: " + Terminal.printable(problem));
  }
}
