package dev.funes.cli.common;

import dev.funes.cli.format.Decoding;
import dev.funes.cli.format.Utf8Detector;
import dev.funes.client.Admin;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.ConvertedValue;
import dev.funes.client.TopicInfo;
import dev.funes.record.EncodedPart;
import dev.funes.record.LogRecord;
import dev.funes.record.SchemaHeader;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The option {@code --decode} of the commands that read records. Thread-safe after parsing. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the command is called
public final class DecodeOption implements Decoding {
  private static final int WARNINGS_MAX = 10;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--decode",
      description =
          "Convert keys and values to JSON with their schemas. Fail at one that cannot be decoded.")
  private boolean decode;

  @Option(
      names = "--lenient",
      description = "With --decode, pass on what cannot be decoded unchanged, with a warning.")
  private boolean lenient;

  private int warnings;
  private final Map<String, TopicInfo> topics = new ConcurrentHashMap<>();

  /** Arrays are compared by identity, and an entry lasts as long as its record is in use. */
  @SuppressWarnings("ArrayAsKeyOfSetOrMap")
  private final Map<byte[], String> origins = Collections.synchronizedMap(new WeakHashMap<>());

  @Override
  public boolean isGiven() {
    return decode;
  }

  @Override
  public String origin(byte @Nullable [] part) {
    return origins.getOrDefault(part, "");
  }

  /** Returns the records in the same order, with JSON keys and values if the option was given. */
  public List<ConsumedRecord> apply(Admin admin, List<ConsumedRecord> records) {
    if (!decode) {
      return records;
    }
    Iterator<Optional<ConvertedValue>> keys = convert(admin, records, SchemaHeader.KEY);
    Iterator<Optional<ConvertedValue>> values = convert(admin, records, SchemaHeader.VALUE);
    List<ConsumedRecord> decoded = new ArrayList<>();
    for (ConsumedRecord each : records) {
      LogRecord record = each.record();
      Optional<ConvertedValue> key = keys.next();
      Optional<ConvertedValue> value = values.next();
      // Without a subject, a key that looks like a frame is a binary number, and text is just text.
      key.map(ConvertedValue::problem)
          .filter(_ -> topic(admin, each).keySubject() != null)
          .ifPresent(problem -> reject(each, "in the key: " + problem));
      value
          .map(ConvertedValue::problem)
          .filter(_ -> !isPlainText(each) || topic(admin, each).valueSubject() != null)
          .ifPresent(problem -> reject(each, problem));
      decoded.add(
          new ConsumedRecord(
              each.topic(),
              each.partition(),
              new LogRecord(
                  record.offset(),
                  record.timestampMillis(),
                  orStored(key, record.key()),
                  orStored(value, record.value()),
                  record.headers())));
    }
    return decoded;
  }

  private byte @Nullable [] orStored(Optional<ConvertedValue> result, byte @Nullable [] stored) {
    byte[] json = result.isPresent() ? result.get().value() : null;
    if (json == null) {
      return stored;
    }
    origins.put(json, result.orElseThrow().origin());
    return json;
  }

  private static Optional<EncodedPart> part(ConsumedRecord record, SchemaHeader which) {
    return Optional.ofNullable(which.part(record.record()))
        .filter(part -> which == SchemaHeader.VALUE || part.mayNameSchema());
  }

  /** Returns one result for each record, which is empty if the record lacks the part. */
  private static Iterator<Optional<ConvertedValue>> convert(
      Admin admin, List<ConsumedRecord> records, SchemaHeader which) {
    Map<String, List<EncodedPart>> parts = new HashMap<>();
    for (ConsumedRecord each : records) {
      part(each, which)
          .ifPresent(part -> parts.computeIfAbsent(each.topic(), _ -> new ArrayList<>()).add(part));
    }
    Map<String, Iterator<ConvertedValue>> results = new HashMap<>();
    parts.forEach((topic, list) ->
        results.put(topic, admin.schemas().decodeParts(topic, which, list).iterator()));
    return records.stream()
        .map(each ->
            part(each, which).map(_ -> Objects.requireNonNull(results.get(each.topic())).next()))
        .iterator();
  }

  private TopicInfo topic(Admin admin, ConsumedRecord record) {
    return topics.computeIfAbsent(record.topic(), admin::topic);
  }

  private static boolean isPlainText(ConsumedRecord record) {
    return part(record, SchemaHeader.VALUE)
        .filter(part -> !part.mayNameSchema() && Utf8Detector.isValid(part.bytes()))
        .isPresent();
  }

  private synchronized void reject(ConsumedRecord record, String problem) {
    if (!lenient) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "cannot decode offset %d of %s/%d: %s; --lenient passes such records on unchanged"
              .formatted(
                  record.offset(),
                  record.topic(),
                  record.partition(),
                  Terminal.printable(problem)));
    }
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
