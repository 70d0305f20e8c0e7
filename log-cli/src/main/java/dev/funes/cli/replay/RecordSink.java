package dev.funes.cli.replay;

import dev.funes.client.ConsumedRecord;
import java.io.IOException;

/** The destination of replayed records. Not thread-safe. */
interface RecordSink {
  void accept(ConsumedRecord record) throws IOException;

  /** Returns the record that was just accepted, in the form in which it is delivered. */
  default ConsumedRecord asDelivered(ConsumedRecord accepted) throws IOException {
    return accepted;
  }

  /** Blocks until all accepted records are delivered. */
  void flush() throws IOException;
}
