package dev.funes.cli.common;

import dev.funes.client.Admin;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.ConvertedValue;
import dev.funes.record.LogRecord;
import dev.funes.record.SchemaFrame;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The option {@code --decode} of the commands that read records. Thread-safe after parsing. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the command is called
public final class DecodeOption {
  private static final int WARNINGS_MAX = 10;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--decode",
      description =
          "Convert keys and values to JSON with their schemas. A value that cannot be decoded stays unchanged, with a warning.")
  private boolean decode;

  private int warnings;

  private interface Part {
    byte @Nullable [] of(LogRecord record);
  }

  public boolean isGiven() {
    return decode;
  }

  /** Returns the records in the same order, with JSON keys and values if the option was given. */
  public List<ConsumedRecord> apply(Admin admin, List<ConsumedRecord> records) {
    if (!decode) {
      return records;
    }
    Iterator<Optional<ConvertedValue>> keys =
        convert(
            records,
            record -> SchemaFrame.isIn(record.key()) ? record.key() : null,
            admin.schemas()::decodeKeys);
    Iterator<Optional<ConvertedValue>> values =
        convert(records, LogRecord::value, admin.schemas()::decode);
    List<ConsumedRecord> decoded = new ArrayList<>();
    for (ConsumedRecord each : records) {
      LogRecord record = each.record();
      Optional<ConvertedValue> value = values.next();
      // Keys get no warning, because binary numbers often look like frames.
      value.map(ConvertedValue::problem).ifPresent(problem -> warn(each, problem));
      decoded.add(
          new ConsumedRecord(
              each.topic(),
              each.partition(),
              new LogRecord(
                  record.offset(),
                  record.timestampMillis(),
                  orStored(keys.next(), record.key()),
                  orStored(value, record.value()),
                  record.headers())));
    }
    return decoded;
  }

  private static byte @Nullable [] orStored(
      Optional<ConvertedValue> result, byte @Nullable [] stored) {
    return result.isPresent() && result.get().problem() == null ? result.get().value() : stored;
  }

  /** Returns one result for each record, which is empty if the record lacks the part. */
  private static Iterator<Optional<ConvertedValue>> convert(
      List<ConsumedRecord> records,
      Part part,
      BiFunction<String, List<byte[]>, List<ConvertedValue>> decoder) {
    Map<String, List<byte[]>> parts = new HashMap<>();
    for (ConsumedRecord each : records) {
      byte[] bytes = part.of(each.record());
      if (bytes != null) {
        parts.computeIfAbsent(each.topic(), _ -> new ArrayList<>()).add(bytes);
      }
    }
    Map<String, Iterator<ConvertedValue>> results = new HashMap<>();
    parts.forEach((topic, list) -> results.put(topic, decoder.apply(topic, list).iterator()));
    return records.stream()
        .map(
            each ->
                Optional.ofNullable(part.of(each.record()))
                    .map(_ -> Objects.requireNonNull(results.get(each.topic())).next()))
        .iterator();
  }

  private synchronized void warn(ConsumedRecord record, String problem) {
    if (warnings < WARNINGS_MAX) {
      warnings++;
      PrintWriter err = spec.commandLine().getErr();
      err.println(
          "warning: cannot decode offset %d of %s/%d: %s%s"
              .formatted(
                  record.offset(),
                  record.topic(),
                  record.partition(),
                  Terminal.printable(problem),
                  warnings == WARNINGS_MAX ? "; further warnings are omitted" : ""));
      err.flush();
    }
  }
}
