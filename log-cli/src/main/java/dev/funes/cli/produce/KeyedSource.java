package dev.funes.cli.produce;

import dev.funes.cli.format.InputRecord;
import dev.funes.cli.format.RecordSource;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Applies {@code -Z} and then {@code -k} to the records of another source. */
final class KeyedSource implements RecordSource {
  private final RecordSource source;
  private final byte @Nullable [] defaultKey;
  private final boolean emptyIsNull;

  KeyedSource(RecordSource source, byte @Nullable [] defaultKey, boolean emptyIsNull) {
    this.source = source;
    this.defaultKey = defaultKey;
    this.emptyIsNull = emptyIsNull;
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    InputRecord record = source.next();
    if (record == null) {
      return null;
    }
    byte[] key = orNull(record.key());
    return new InputRecord(
        record.lineNumber(),
        record.partition(),
        record.timestampMillis(),
        key == null ? defaultKey : key,
        orNull(record.value()),
        record.headers(),
        record.isStored(),
        record.origins());
  }

  private byte @Nullable [] orNull(byte @Nullable [] bytes) {
    return emptyIsNull && bytes != null && bytes.length == 0 ? null : bytes;
  }

  @Override
  public void close() throws IOException {
    source.close();
  }
}
