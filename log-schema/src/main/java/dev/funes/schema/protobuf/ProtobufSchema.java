package dev.funes.schema.protobuf;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.InvalidValueException;
import dev.funes.schema.Resolution;
import dev.funes.schema.SafeText;
import dev.funes.schema.Schema;
import dev.funes.schema.SchemaType;
import dev.funes.schema.ValueDetails;
import dev.funes.schema.ValueType;
import dev.funes.schema.common.BreakingChanges;
import dev.funes.schema.common.DeepStack;
import dev.funes.schema.common.JsonInput;
import dev.funes.schema.common.JsonOutput;
import dev.funes.schema.common.ParsedSchema;
import dev.funes.schema.common.SchemaText;
import dev.funes.schema.common.WorkBudget;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A Protobuf file, and the message type in it that describes values. */
public final class ProtobufSchema extends ParsedSchema {
  private final String outline;
  private final FileDescriptor file;
  private final PackedTypes packed;
  private final @Nullable Descriptor message;
  private final MessageIndexing indexing;

  private ProtobufSchema(
      String text,
      String canonical,
      String outline,
      Map<String, Schema> references,
      FileDescriptor file,
      PackedTypes packed,
      @Nullable Descriptor message,
      MessageIndexing indexing) {
    super(SchemaType.PROTOBUF, text, canonical, references);
    this.outline = outline;
    this.file = file;
    this.packed = packed;
    this.message = message;
    this.indexing = indexing;
  }

  public static Schema parse(String input, Map<String, Schema> references) {
    String text =
        isDescriptor(input)
            ? SchemaText.clean(ProtoPrinter.print(ProtoLinker.link(deserialize(input), references)))
            : input;
    FileDescriptor file = ProtoLinker.link(ProtoSource.parse(text), references);
    List<Descriptor> types = file.getMessageTypes();
    return new ProtobufSchema(
        text,
        ProtoPrinter.print(file),
        ProtoPrinter.outline(file),
        references,
        file,
        new PackedTypes(file),
        types.isEmpty() ? null : types.getFirst(),
        MessageIndexing.WITHOUT_MAP_ENTRIES);
  }

  public static boolean isDescriptor(String input) {
    return input.matches("[A-Za-z0-9+/=\\n]+");
  }

  private static FileDescriptorProto deserialize(String base64) {
    try {
      return FileDescriptorProto.parseFrom(Base64.getMimeDecoder().decode(base64));
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw new InvalidSchemaException(
          "the schema is neither Protobuf source nor a base64 FileDescriptorProto");
    }
  }

  FileDescriptor file() {
    return file;
  }

  /** All message types of a file by full name, without the entries of maps. */
  static Map<String, Descriptor> messages(FileDescriptor file) {
    Map<String, Descriptor> all = new LinkedHashMap<>();
    for (var pending = new ArrayDeque<>(file.getMessageTypes()); !pending.isEmpty(); ) {
      Descriptor type = pending.remove();
      all.put(type.getFullName(), type);
      pending.addAll(nested(type));
    }
    return all;
  }

  static List<Descriptor> nested(Descriptor type) {
    return type.getNestedTypes().stream().filter(each -> !each.getOptions().getMapEntry()).toList();
  }

  @Override
  protected void compare(Schema writer, BreakingChanges problems) {
    new ProtoComparison(problems).compare(file, ((ProtobufSchema) writer).file);
  }

  @Override
  public String outline() {
    return outline;
  }

  @Override
  public List<String> messageNames() {
    return file.getMessageTypes().stream().map(Descriptor::getName).toList();
  }

  @Override
  public String serialized() {
    return Base64.getEncoder()
        .encodeToString(DeepStack.call(() -> ProtoLinker.resolved(file).toByteArray()));
  }

  @Override
  public Schema message(String name) {
    Map<String, Descriptor> all = messages(file);
    Descriptor type = all.getOrDefault(name, all.get(file.getPackage() + "." + name));
    if (type == null) {
      throw new InvalidValueException("the schema has no message type " + SafeText.brief(name));
    }
    return with(type);
  }

  @Override
  public Schema message(List<Integer> indexes) {
    Descriptor type = indexing.find(file, indexes);
    if (type == null) {
      throw new InvalidValueException("the schema has no message type at the indexes " + indexes);
    }
    return with(type);
  }

  @Override
  public Schema message(List<Integer> indexes, ByteBuffer payload) {
    Descriptor own = indexing.find(file, indexes);
    Descriptor other = indexing.other().find(file, indexes);
    if (other != null
        && (own == null || (!own.equals(other) && !fits(own, payload) && fits(other, payload)))) {
      return with(other);
    }
    return own == null ? message(indexes) : with(own);
  }

  private static boolean fits(Descriptor type, ByteBuffer payload) {
    try {
      ProtoReader.validate(type, payload);
      return true;
    } catch (InvalidValueException _) {
      return false;
    }
  }

  @Override
  public Schema countingMapEntries() {
    return new ProtobufSchema(
        text(),
        canonical(),
        outline,
        references(),
        file,
        packed,
        message,
        MessageIndexing.AS_DECLARED);
  }

  @Override
  public List<Integer> messageIndexes() {
    return indexing.of(message());
  }

  @Override
  public ValueType valueType() {
    return message == null ? ValueType.Scalar.ANY : new ProtoTypes().of(message);
  }

  @Override
  public void validate(ByteBuffer value) {
    ProtoReader.validate(message(), value);
  }

  @Override
  public @Nullable Object decode(ByteBuffer value) {
    return tree(value, /* keepsPacked= */ true);
  }

  @Override
  public String toJson(ByteBuffer value) {
    return JsonOutput.write(tree(value, /* keepsPacked= */ false));
  }

  private @Nullable Object tree(ByteBuffer value, boolean keepsPacked) {
    return new ProtoTree(WorkBudget.forValue(value.remaining()), packed, keepsPacked)
        .render(ProtoReader.read(message(), value), 0);
  }

  @Override
  public @Nullable Object resolve(Schema writer, ByteBuffer value, Resolution resolution) {
    return new ProtoResolver(
            WorkBudget.forValue(value.remaining()), resolution, ((ProtobufSchema) writer).packed)
        .message(message(), ProtoReader.read(((ProtobufSchema) writer).message(), value), 0);
  }

  @Override
  public @Nullable Schema counterpart(Schema writer) {
    if (!(writer instanceof ProtobufSchema other) || other.message == null) {
      return null;
    }
    if (messageName().equals(other.messageName())) {
      return this;
    }
    // The package is not part of the encoding, so it may have changed.
    String name = other.messageName().substring(other.packagePrefix().length());
    Descriptor type = messages(file).get(packagePrefix() + name);
    return type == null ? null : with(type);
  }

  private String packagePrefix() {
    return file.getPackage().isEmpty() ? "" : file.getPackage() + ".";
  }

  @Override
  public String messageName() {
    return message == null ? "" : message.getFullName();
  }

  @Override
  public ValueDetails details(ByteBuffer value) {
    return new ValueDetails(Map.of(), ProtoReader.hasUnknownFields(message(), value));
  }

  @Override
  public byte[] fromJson(byte[] json) {
    byte[] value = ProtoWriter.encode(message(), packed, JsonInput.value(ByteBuffer.wrap(json)));
    validate(ByteBuffer.wrap(value));
    return value;
  }

  private Schema with(Descriptor type) {
    return type.equals(message)
        ? this
        : new ProtobufSchema(
            text(), canonical(), outline, references(), file, packed, type, indexing);
  }

  private Descriptor message() {
    if (message == null) {
      throw new InvalidValueException("the schema has no message type");
    }
    return message;
  }
}
