package dev.funes.schema.avro;

import dev.funes.schema.InvalidValueException;
import dev.funes.schema.LimitException;
import dev.funes.schema.Resolution;
import dev.funes.schema.ValueType;
import dev.funes.schema.common.JsonOutput;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/** Reads one value through another version of its schema, by Avro's rules of schema resolution. */
final class AvroResolver {
  private final AvroReader in;
  private final Resolution resolution;

  AvroResolver(AvroReader in, Resolution resolution) {
    this.in = in;
    this.resolution = resolution;
  }

  @Nullable Object readAll(Schema reader, Schema writer) {
    Object value = read(reader, writer, 0);
    in.requireEnd();
    return value;
  }

  @SuppressWarnings("ReferenceEquality") // A shortcut for values of the same version.
  private @Nullable Object read(Schema reader, Schema writer, int depth) {
    Schema written = writer.isUnion() ? in.choose(writer.getTypes(), "union") : writer;
    Schema match =
        reader == writer
            ? written
            : Objects.requireNonNullElse(
                AvroComparison.match(reader, written, in.budget()), written);
    return switch (written.getType()) {
      case RECORD -> {
        Map<String, @Nullable Object> fields = record(match, written, depth);
        if (namesBranches(reader) || namesBranches(writer)) {
          fields.put(Resolution.BRANCH, match.getFullName());
        }
        yield fields;
      }
      case ARRAY -> {
        in.budget().item(depth);
        List<@Nullable Object> items = new ArrayList<>();
        in.blocks(
            () -> items.add(read(match.getElementType(), written.getElementType(), depth + 1)));
        yield items;
      }
      case MAP -> {
        in.budget().item(depth);
        Map<String, @Nullable Object> entries = new LinkedHashMap<>();
        in.blocks(() ->
            entries.put(
                in.string(), read(match.getValueType(), written.getValueType(), depth + 1)));
        yield resolution.node(new ValueType.MapOf(ValueType.Scalar.ANY), entries);
      }
      default -> scalar(match, written, depth);
    };
  }

  private boolean namesBranches(Schema type) {
    return type.isUnion()
        && (resolution.isTyped() || resolution.mentions().test(Resolution.BRANCH))
        && type.getTypes().stream()
            .filter(each -> each.getType() == Schema.Type.RECORD)
            .skip(1)
            .findAny()
            .isPresent();
  }

  private Map<String, @Nullable Object> record(Schema reader, Schema writer, int depth) {
    in.budget().item(depth);
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    Schema.Field[] targets = new Schema.Field[writer.getFields().size()];
    for (Schema.Field field : reader.getFields()) {
      in.budget().spend(field.aliases().size());
      Schema.Field source = AvroComparison.source(field, writer);
      boolean isWritten = source != null && targets[source.pos()] == null;
      fields.put(field.name(), isWritten ? null : defaultOf(field, depth + 1));
      if (source != null && isWritten) {
        targets[source.pos()] = field;
      }
    }
    for (Schema.Field written : writer.getFields()) {
      Schema.Field target = Objects.requireNonNullElse(targets[written.pos()], written);
      Object value = read(target.schema(), written.schema(), depth + 1);
      fields.put(target.name(), value);
      if (!target.name().equals(written.name())
          && (fields.containsKey(written.name()) || resolution.mentions().test(written.name()))) {
        fields.put(written.name(), value);
      }
    }
    return fields;
  }

  /** Returns null without a default, or for an invalid one, which an import may bring. */
  private @Nullable Object defaultOf(Schema.Field field, int depth) {
    try {
      in.budget().spend(1);
      var bytes = ByteBuffer.wrap(AvroWriter.encodeDefault(field, in.budget()));
      return new AvroResolver(new AvroReader(bytes, /* build= */ true, in.budget()), resolution)
          .read(field.schema(), field.schema(), depth);
    } catch (LimitException e) {
      throw e;
    } catch (InvalidValueException _) {
      return null;
    }
  }

  private @Nullable Object scalar(Schema reader, Schema writer, int depth) {
    ValueType from = AvroTypes.ofScalar(writer);
    ValueType to = AvroTypes.ofScalar(reader);
    if (writer.getType() == Schema.Type.FIXED || from instanceof ValueType.Decimal) {
      return resolution.node(from, in.read(writer, depth));
    }
    // Strings and bytes have the same encoding.
    boolean isSized =
        writer.getType() == Schema.Type.STRING || writer.getType() == Schema.Type.BYTES;
    Object value = in.read(isSized ? reader : writer, depth);
    if (value instanceof Long number) {
      value = promote(number, from, to);
    } else if (reader.getType() == Schema.Type.ENUM
        && value instanceof String symbol
        && !reader.hasEnumSymbol(symbol)) {
      value = Objects.requireNonNullElse(reader.getEnumDefault(), symbol);
    }
    return resolution.node(to, value);
  }

  /** A time that is finer than the reader's unit gets a fraction. */
  private static Object promote(Long number, ValueType from, ValueType to) {
    if (to.equals(ValueType.Scalar.FLOAT)) {
      return JsonOutput.widen(number.floatValue());
    }
    if (to.equals(ValueType.Scalar.DOUBLE)) {
      return number.doubleValue();
    }
    if (from.unitNanos() == to.unitNanos() || from.unitNanos() == 0 || to.unitNanos() == 0) {
      return number;
    }
    BigDecimal converted =
        BigDecimal.valueOf(number)
            .multiply(BigDecimal.valueOf(from.unitNanos()))
            .divide(BigDecimal.valueOf(to.unitNanos()), MathContext.DECIMAL128);
    return converted.scale() == 0 ? JsonOutput.integer(converted) : converted;
  }
}
