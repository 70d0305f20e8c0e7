package dev.funes.cli.replay;

import dev.funes.client.ConsumedRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Decodes records in batches, and passes them on. */
final class DecodingSink implements RecordSink {
  private static final int BATCH_RECORDS = 500;
  private static final int BATCH_BYTES = 1024 * 1024;

  private final RecordSink next;
  private final UnaryOperator<List<ConsumedRecord>> decoder;
  private final List<ConsumedRecord> held = new ArrayList<>();
  private long heldBytes;
  private @Nullable ConsumedRecord last;

  DecodingSink(RecordSink next, UnaryOperator<List<ConsumedRecord>> decoder) {
    this.next = next;
    this.decoder = decoder;
  }

  @Override
  public void accept(ConsumedRecord record) throws IOException {
    byte[] value = record.record().value();
    held.add(record);
    heldBytes += value == null ? 0 : value.length;
    // A command can fail, and the replay must then resume at its record.
    if (next instanceof ExecSink || held.size() == BATCH_RECORDS || heldBytes >= BATCH_BYTES) {
      pass();
    }
  }

  @Override
  public ConsumedRecord asDelivered(ConsumedRecord accepted) throws IOException {
    pass();
    return Objects.requireNonNull(last);
  }

  @Override
  public void flush() throws IOException {
    pass();
    next.flush();
  }

  private void pass() throws IOException {
    List<ConsumedRecord> decoded = decoder.apply(held);
    held.clear();
    heldBytes = 0;
    for (ConsumedRecord record : decoded) {
      last = record;
      next.accept(record);
    }
  }
}
