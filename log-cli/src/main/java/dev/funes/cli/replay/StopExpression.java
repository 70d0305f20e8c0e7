package dev.funes.cli.replay;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.ConvertedValue;
import dev.funes.client.FunesException;
import dev.funes.filter.DecodedText;
import dev.funes.filter.Filter;
import dev.funes.filter.InvalidFilterException;
import dev.funes.filter.ValueDecoder;
import dev.funes.record.EncodedPart;
import dev.funes.record.LogRecord;
import dev.funes.record.SchemaHeader;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The expression of {@code --until}. A node decodes the framed keys and values that it reads. Not
 * thread-safe.
 */
final class StopExpression implements ValueDecoder {
  private final Admin admin;
  private final Filter filter;
  private @Nullable FunesException failure;

  /** The expression must have passed {@link #check}. */
  StopExpression(String expression, Admin admin) {
    this.admin = admin;
    this.filter = Filter.compile(expression, this);
  }

  static void check(String expression) {
    try {
      var _ = Filter.compile(expression);
    } catch (InvalidFilterException e) {
      throw new CommandFailure(ExitCode.USAGE, "--until " + e.getMessage(), null, e);
    }
  }

  /** Throws if a request fails, because the replay could otherwise run past its end. */
  boolean matches(String topic, int partition, LogRecord record) {
    boolean matches = filter.matches(topic, partition, record);
    if (failure != null) {
      throw failure;
    }
    return matches;
  }

  @Override
  public @Nullable Object decode(String topic, EncodedPart value) {
    byte[] json =
        value.mayNameSchema()
            ? first(() -> admin.schemas().decodeParts(topic, SchemaHeader.VALUE, List.of(value)))
            : null;
    return json == null ? null : DecodedText.parse(json);
  }

  @Override
  public @Nullable Object decodeKey(String topic, EncodedPart key) {
    byte[] text =
        key.mayNameSchema()
            ? first(() -> admin.schemas().decodeParts(topic, SchemaHeader.KEY, List.of(key)))
            : null;
    return text == null ? null : DecodedText.parseKey(text);
  }

  private byte @Nullable [] first(Supplier<List<ConvertedValue>> request) {
    try {
      return request.get().getFirst().value();
    } catch (FunesException e) {
      failure = e; // The filter would absorb it.
      return null;
    }
  }
}
