package dev.funes.cli.format;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A stream of input records. Not thread-safe. */
public interface RecordSource extends AutoCloseable {
  /**
   * Returns the next record, or null at the end.
   *
   * @throws BadInputException if the input is not a valid record
   */
  @Nullable InputRecord next() throws IOException;

  @Override
  default void close() throws IOException {}
}
