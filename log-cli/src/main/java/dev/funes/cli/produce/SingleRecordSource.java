package dev.funes.cli.produce;

import dev.funes.cli.format.BadInputException;
import dev.funes.cli.format.InputRecord;
import dev.funes.cli.format.LineSource;
import dev.funes.cli.format.RecordSource;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Reads the entire input as the value of one record, for {@code --whole}. */
final class SingleRecordSource implements RecordSource {
  private final InputStream in;
  private boolean read;

  SingleRecordSource(InputStream in) {
    this.in = in;
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    if (read) {
      return null;
    }
    read = true;
    byte[] value = in.readNBytes(LineSource.LINE_BYTES_MAX + 1);
    if (value.length > LineSource.LINE_BYTES_MAX) {
      throw new BadInputException(
          1, "the input exceeds the limit of " + LineSource.LINE_BYTES_MAX + " bytes");
    }
    return InputRecord.ofValue(1, value);
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
