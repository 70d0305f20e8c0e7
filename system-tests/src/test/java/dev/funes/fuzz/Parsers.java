package dev.funes.fuzz;

import dev.funes.aws.wire.AwsRequestTarget;
import dev.funes.kafka.transport.KafkaRequestTarget;
import dev.funes.log.SegmentTarget;
import dev.funes.log.checkpoint.ManifestTarget;
import dev.funes.record.BatchTarget;
import dev.funes.replication.command.EntryTarget;
import dev.funes.replication.metadata.MetadataTarget;
import dev.funes.security.token.TokenTarget;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The entry point of Jazzer. The first byte of an input selects the parser. */
public final class Parsers {
  /** Selects the targets whose class name contains its value, in any case. */
  static final String ONLY = "funes.fuzz.only";

  static final List<FuzzTarget> TARGETS =
      List.<FuzzTarget>of(
              new BatchTarget(),
              new EntryTarget(),
              new MetadataTarget(),
              new ManifestTarget(),
              new SegmentTarget(),
              new KafkaRequestTarget(),
              new AwsRequestTarget(),
              new TokenTarget())
          .stream()
          .filter(Parsers::isSelected)
          .toList();

  private Parsers() {}

  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    if (input.length > 0) {
      TARGETS
          .get(Math.floorMod(input[0], TARGETS.size()))
          .parse(Arrays.copyOfRange(input, 1, input.length));
    }
  }

  private static boolean isSelected(FuzzTarget target) {
    String name = target.getClass().getSimpleName().toLowerCase(Locale.ROOT);
    return name.contains(System.getProperty(ONLY, "").toLowerCase(Locale.ROOT));
  }
}
