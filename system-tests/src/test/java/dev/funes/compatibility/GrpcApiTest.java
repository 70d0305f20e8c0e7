package dev.funes.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import dev.funes.proto.v1.DescribeClusterRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Every released call, field and enum value of the {@code .proto} files keeps its name, number and
 * type. The baseline has one line for each; additions are allowed.
 */
class GrpcApiTest {
  private static final Path BASELINE = Baselines.DIRECTORY.resolve("grpc-api.txt");

  private final SortedSet<String> lines = new TreeSet<>();

  @Test
  void nothingReleasedIsRemovedOrChanged() throws Exception {
    for (FileDescriptor file : files()) {
      lines.add("file " + file.getName() + " in " + file.getOptions().getJavaPackage());
      file.getMessageTypes().forEach(this::add);
      file.getEnumTypes().forEach(this::add);
      file.getServices().forEach(service -> service.getMethods().forEach(this::add));
    }

    List<String> released = Files.readAllLines(BASELINE);
    assertThat(released).isNotEmpty();
    assertThat(released.stream().filter(line -> !lines.contains(line)))
        .as("released parts of the gRPC API that are gone or changed")
        .isEmpty();
    if (Baselines.UPDATE) {
      Files.write(BASELINE, lines);
    }
  }

  private static SortedSet<FileDescriptor> files()
      throws IOException, ReflectiveOperationException {
    SortedSet<FileDescriptor> files = new TreeSet<>(Comparator.comparing(FileDescriptor::getName));
    for (String name : CompiledClasses.of(DescribeClusterRequest.class).keySet()) {
      Class<?> type = Class.forName(name);
      if (Message.class.isAssignableFrom(type)) {
        files.add(((Descriptor) type.getMethod("getDescriptor").invoke(null)).getFile());
      }
    }
    return files;
  }

  private void add(Descriptor message) {
    lines.add("message " + message.getFullName() + " in " + message.getFile().getName());
    message.getFields().forEach(this::add);
    message.getNestedTypes().forEach(this::add);
    message.getEnumTypes().forEach(this::add);
  }

  private void add(FieldDescriptor field) {
    String type =
        switch (field.getType()) {
          case MESSAGE -> field.getMessageType().getFullName();
          case ENUM -> field.getEnumType().getFullName();
          default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
    String label = field.isRepeated() ? "repeated " : field.hasPresence() ? "optional " : "";
    var oneof = field.getRealContainingOneof();
    lines.add(
        "field %s = %d: %s%s%s"
            .formatted(
                field.getFullName(),
                field.getNumber(),
                label,
                type,
                oneof == null ? "" : " in oneof " + oneof.getName()));
  }

  private void add(EnumDescriptor type) {
    type.getValues().forEach(v -> lines.add("enum " + v.getFullName() + " = " + v.getNumber()));
  }

  private void add(MethodDescriptor method) {
    lines.add(
        "rpc %s(%s%s) returns (%s%s)"
            .formatted(
                method.getFullName(),
                method.isClientStreaming() ? "stream " : "",
                method.getInputType().getFullName(),
                method.isServerStreaming() ? "stream " : "",
                method.getOutputType().getFullName()));
  }
}
