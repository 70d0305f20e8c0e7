package dev.funes.schema.avro;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.schema.Resolution;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.RandomData;
import org.junit.jupiter.api.Test;

/** Compares generated schemas, compatible changes and records with the Avro library. */
class AvroEvolutionTest {
  private record Change(String before, String after) {
    Change in(String template) {
      return new Change(template.formatted(before), template.formatted(after));
    }
  }

  private Random random;
  private int names;

  @Test
  void oldRecordsResolveAsInTheLibraryAndSurviveJson() throws IOException {
    for (long seed = 0; seed < Long.getLong("funes.seeds", 150); seed++) {
      random = new Random(seed);
      Change change = record(0);
      var writer = parse(change.before());
      var reader = parse(change.after());
      Schema written = new Schema.Parser().parse(writer.text());
      Schema read = new Schema.Parser().parse(reader.text());
      assertThat(reader.problemsReading(writer)).as("seed " + seed).isEmpty();
      for (Object datum : new RandomData(written, 4, seed)) {
        ByteBuffer value = ByteBuffer.wrap(encode(written, datum));
        Object expected =
            new GenericDatumReader<>(written, read, new GenericData().setFastReaderEnabled(false))
                .read(
                    null,
                    DecoderFactory.get()
                        .directBinaryDecoder(
                            new BufferedInputStream(new ByteArrayInputStream(value.array())),
                            null));
        assertThat(withoutRemoved(reader.resolve(writer, value, Resolution.PLAIN)))
            .as("seed " + seed)
            .isEqualTo(reader.decode(ByteBuffer.wrap(encode(read, expected))));
        assertThat(
                writer.fromJson(
                    writer.toJson(value).getBytes(UTF_8),
                    writer.details(value),
                    warning -> {
                      throw new AssertionError(warning);
                    }))
            .as("seed " + seed)
            .isEqualTo(value.array());
      }
    }
  }

  @Test
  void removingAnItemMakesTheBranchesOfTheOthersAGuess() {
    var schema =
        parse(
            "{'type':'array','items':[{'type':'record','name':'A','fields':[]},{'type':'record','name':'B','fields':[]}]}");
    var details = schema.details(ByteBuffer.wrap(new byte[] {4, 0, 2, 0}));
    List<String> warnings = new ArrayList<>();
    schema.fromJson("[{}]".getBytes(UTF_8), details, warnings::add);
    assertThat(warnings).singleElement().asString().contains("/0 fits both A and B");
  }

  @Test
  void aNegativeZeroKeepsItsSign() {
    var schema = parse("'double'");
    assertThat(schema.toJson(ByteBuffer.wrap(schema.fromJson("-0.0".getBytes(UTF_8)))))
        .isEqualTo("-0.0");
  }

  private Change record(int depth) {
    List<String> before = new ArrayList<>();
    List<String> after = new ArrayList<>();
    for (int i = random.nextInt(4); i >= 0; i--) {
      Change type = type(depth + 1);
      int kind = random.nextInt(6);
      String name = (kind == 0 ? "removed" : "f") + i;
      before.add("{'name':'%s','type':%s}".formatted(name, type.before()));
      if (kind == 1) {
        after.add(
            "{'name':'renamed%d','aliases':['%s'],'type':%s}".formatted(i, name, type.after()));
      } else if (kind > 1) {
        after.add("{'name':'%s','type':%s}".formatted(name, type.after()));
      }
      if (kind == 2) {
        after.add(
            "{'name':'added%d','type':%s}"
                .formatted(
                    i,
                    oneOf(
                        "['null','int'],'default':null",
                        "'bytes','default':'\\u00ff'",
                        "{'type':'map','values':'double'},'default':{'a':1.5}")));
      }
    }
    Collections.shuffle(after, random);
    return new Change(String.join(",", before), String.join(",", after))
        .in("{'type':'record','name':'R" + ++names + "','fields':[%s]}");
  }

  private Change type(int depth) {
    return switch (random.nextInt(depth > 2 ? 6 : 10)) {
      case 0 ->
          new Change("'int'", oneOf("'int'", "'long'", "'float'", "'double'", "['null','long']"));
      case 1 -> new Change("'string'", oneOf("'string'", "'bytes'", "['int','string']"));
      case 2 ->
          new Change("'A','B','C'", oneOf("'C','D','A','B'", "'B','A'"))
              .in("{'type':'enum','name':'E" + ++names + "','default':'A','symbols':[%s]}");
      case 3 ->
          new Change(
              "['null','int','long','float','double','bytes','string']",
              "['string','bytes','double','float','long','int','boolean','null']");
      case 4 -> new Change("'long'", oneOf("'long'", "'double'"));
      case 5 -> new Change("3", "3").in("{'type':'fixed','name':'F" + ++names + "','size':%s}");
      case 6 -> type(depth + 1).in("{'type':'array','items':%s}");
      case 7 -> type(depth + 1).in("{'type':'map','values':%s}");
      case 8 -> record(depth);
      default -> {
        Change first = record(depth);
        Change second = record(depth);
        yield new Change(
                first.before() + "," + second.before(), second.after() + "," + first.after())
            .in("[{'type':'map','values':'string'},%s]");
      }
    };
  }

  private String oneOf(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  /** Unlike the library, Funes keeps the fields that the reader lacks. */
  private static Object withoutRemoved(Object tree) {
    if (tree instanceof Map<?, ?> fields) {
      fields.keySet().removeIf(name -> name.toString().startsWith("removed"));
      fields.values().forEach(AvroEvolutionTest::withoutRemoved);
    } else if (tree instanceof List<?> items) {
      items.forEach(AvroEvolutionTest::withoutRemoved);
    }
    return tree;
  }

  private static dev.funes.schema.Schema parse(String text) {
    return AvroSchema.parse(text.replace('\'', '"'), Map.of());
  }

  private static byte[] encode(Schema type, Object datum) throws IOException {
    var out = new ByteArrayOutputStream();
    new GenericDatumWriter<>(type)
        .write(datum, EncoderFactory.get().directBinaryEncoder(out, null));
    return out.toByteArray();
  }
}
