package dev.funes.schema.protobuf;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import dev.funes.schema.Resolution;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Compares generated schemas, compatible changes and records with the Protobuf library. */
class ProtobufEvolutionTest {
  private static final List<String> CHANGES =
      List.of(
          "int32 int64",
          "uint32 uint64",
          "sint32 sint64",
          "bool int32",
          "int32 bool",
          "string bytes",
          "bytes bytes",
          "double double",
          "float float",
          "uint64 uint64",
          "E E",
          "E int32",
          "M M");

  @Test
  void oldRecordsResolveAsInTheLibraryAndSurviveJson() throws IOException {
    for (long seed = 0; seed < Long.getLong("funes.seeds", 150); seed++) {
      Random random = new Random(seed);
      var before = new StringBuilder("syntax = 'proto3'; enum E { A = 0; B = 1; } message M {");
      var after =
          new StringBuilder(
              "syntax = 'proto3'; enum E { NONE = 0; A = 1; C = 2; } message First {} message M {");
      for (int number = 1; number < 8; number++) {
        String[] types = CHANGES.get(random.nextInt(CHANGES.size())).split(" ", 2);
        String form =
            List.of("%s", "optional %s", "repeated %s", "map<int32, %s>").get(random.nextInt(4));
        if (random.nextInt(5) > 0) {
          before.append(form.formatted(types[0]) + " f" + number + " = " + number + ";");
        }
        after.append(
            (form.equals("%s") && random.nextBoolean() ? "repeated %s" : form).formatted(types[1])
                + (random.nextBoolean() ? " f" : " renamed")
                + number
                + " = "
                + number
                + ";");
      }
      var writer = (ProtobufSchema) ProtobufSchema.parse(before + "}", Map.of());
      var reader = (ProtobufSchema) ProtobufSchema.parse(after + "}", Map.of()).counterpart(writer);
      DynamicMessage message = generate(writer.file().findMessageTypeByName("M"), random, 0);
      ByteBuffer value = ByteBuffer.wrap(message.toByteArray());
      DynamicMessage expected =
          DynamicMessage.parseFrom(reader.file().findMessageTypeByName("M"), value.array());

      assertThat(reader.resolve(writer, value, Resolution.PLAIN))
          .as("seed " + seed)
          .isEqualTo(reader.decode(ByteBuffer.wrap(expected.toByteArray())));
      assertThat(
              DynamicMessage.parseFrom(
                  message.getDescriptorForType(),
                  writer.fromJson(writer.toJson(value).getBytes(UTF_8))))
          .as("seed " + seed)
          .isEqualTo(message);
    }
  }

  private static DynamicMessage generate(Descriptor type, Random random, int depth) {
    var message = DynamicMessage.newBuilder(type);
    for (FieldDescriptor field : type.getFields()) {
      for (int count = type.getOptions().getMapEntry() ? 1 : random.nextInt(depth > 2 ? 1 : 3);
          count > 0;
          count--) {
        Object value =
            switch (field.getJavaType()) {
              case INT -> random.nextInt();
              case LONG -> random.nextLong();
              case FLOAT -> random.nextFloat();
              case DOUBLE -> random.nextGaussian();
              case BOOLEAN -> random.nextBoolean();
              case STRING -> "é" + random.nextInt();
              case BYTE_STRING -> ByteString.copyFrom(new byte[] {(byte) random.nextInt()});
              case ENUM -> field.getEnumType().findValueByNumber(random.nextInt(2));
              case MESSAGE -> generate(field.getMessageType(), random, depth + 1);
            };
        if (field.isRepeated()) {
          message.addRepeatedField(field, value);
        } else {
          message.setField(field, value);
        }
      }
    }
    return message.build();
  }
}
