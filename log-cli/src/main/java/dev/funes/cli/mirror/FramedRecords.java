package dev.funes.cli.mirror;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.Cut;
import dev.funes.client.LogPosition;
import dev.funes.client.Replay;
import dev.funes.client.ReplayRange;
import dev.funes.record.EncodedPart;
import dev.funes.record.SchemaHeader;
import java.util.List;
import java.util.stream.Stream;

/** Finds out from a sample whether the records of a mirror need schemas that were not copied. */
record FramedRecords(ClientConfig config, Admin admin) {
  private static final int RECORDS_MAX = 200;

  /** Tries the last records of each partition. */
  void requireDecodable(String topic) {
    Cut end = admin.cut(List.of(topic), new LogPosition.End());
    Cut start = admin.cutBefore(end, Math.ceilDiv(RECORDS_MAX, end.offsets().size()));
    try (Replay sample = Replay.open(config, ReplayRange.between(start, end))) {
      sample.forEachRemaining(
          record -> Stream.of(SchemaHeader.values()).forEach(which -> check(record, which)));
    }
  }

  private void check(ConsumedRecord record, SchemaHeader which) {
    EncodedPart part = which.part(record.record());
    // A key of eight bytes is more likely a small number, which starts like a frame.
    if (part == null
        || !part.mayNameSchema()
        || (which == SchemaHeader.KEY && part.bytes().length == Long.BYTES)) {
      return;
    }
    String problem =
        admin.schemas().decodeParts(record.topic(), which, List.of(part)).getFirst().problem();
    if (problem != null) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "no topic was promoted, because offset %d of %s looks encoded with a schema, but %s; copy the schemas with --from-registry, or add --without-schemas"
              .formatted(record.offset(), record.topicPartition(), Terminal.printable(problem)));
    }
  }
}
