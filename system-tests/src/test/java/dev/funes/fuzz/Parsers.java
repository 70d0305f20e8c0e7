package dev.funes.fuzz;

import dev.funes.amqp.v1.Amqp10FrameTarget;
import dev.funes.aws.auth.SignatureTarget;
import dev.funes.aws.wire.AwsRequestTarget;
import dev.funes.http.records.HttpTarget;
import dev.funes.kafka.transport.KafkaRequestTarget;
import dev.funes.listener.WebSocketTarget;
import dev.funes.log.SegmentTarget;
import dev.funes.log.checkpoint.ManifestTarget;
import dev.funes.record.BatchTarget;
import dev.funes.replication.command.EntryTarget;
import dev.funes.replication.metadata.MetadataTarget;
import dev.funes.schema.SchemaType;
import dev.funes.security.token.TokenTarget;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** The entry point of Jazzer. The first byte of an input selects the parser. */
public final class Parsers {
  /** The names of the targets to run, separated by commas. The default is all of them. */
  static final String ONLY = "funes.fuzz.only";

  private static final List<FuzzTarget> ALL =
      List.of(
          new BatchTarget(),
          new EntryTarget(),
          new MetadataTarget(),
          new ManifestTarget(),
          new SegmentTarget(),
          new KafkaRequestTarget(),
          new AwsRequestTarget(),
          new TokenTarget(),
          new DocumentTarget(),
          new SchemaTarget(SchemaType.AVRO),
          new SchemaTarget(SchemaType.PROTOBUF),
          new SchemaTarget(SchemaType.JSON),
          new SchemaTarget(SchemaType.XSD),
          new FilterTarget(),
          new PatternTarget(),
          new PolicyTarget(),
          new AmqpTarget(),
          new Amqp10FrameTarget(),
          new MqttTarget(),
          new StompTarget(),
          new HeadersTarget(),
          new HttpTarget(),
          new SignatureTarget(),
          new WebSocketTarget(),
          new SubscriptionTarget());

  static final List<FuzzTarget> TARGETS = named(System.getProperty(ONLY, ""));

  private Parsers() {}

  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    if (input.length > 0) {
      TARGETS
          .get(Math.floorMod(input[0], TARGETS.size()))
          .parse(Arrays.copyOfRange(input, 1, input.length));
    }
  }

  static List<FuzzTarget> named(String names) {
    return names.isEmpty() ? ALL : Stream.of(names.split(",")).map(Parsers::find).toList();
  }

  private static FuzzTarget find(String name) {
    return ALL.stream()
        .filter(target -> target.name().equals(name))
        .findAny()
        .orElseThrow(() ->
            new IllegalArgumentException(
                name + " is not one of " + ALL.stream().map(FuzzTarget::name).toList()));
  }
}
