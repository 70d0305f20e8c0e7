package dev.funes.schema.avro;

import dev.funes.schema.ValueType;
import dev.funes.schema.ValueType.Scalar;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/** Derives the {@link ValueType} of one Avro schema. */
final class AvroTypes {
  private final Set<String> enclosing = new HashSet<>();
  private int parts;

  ValueType of(Schema type, int depth) {
    if (++parts > ValueType.PARTS_MAX || depth > ValueType.DEPTH_MAX) {
      return Scalar.ANY;
    }
    return switch (type.getType()) {
      case ARRAY -> new ValueType.ListOf(of(type.getElementType(), depth + 1));
      case MAP -> new ValueType.MapOf(of(type.getValueType(), depth + 1));
      case RECORD -> struct(type, depth);
      case UNION -> {
        var branches = type.getTypes().stream().filter(each -> !each.isNullable()).toList();
        yield branches.size() == 1 ? of(branches.getFirst(), depth) : Scalar.ANY;
      }
      default -> ofScalar(type);
    };
  }

  static ValueType ofScalar(Schema type) {
    return switch (type.getType()) {
      case NULL, ARRAY, MAP, RECORD, UNION -> Scalar.ANY;
      case BOOLEAN -> Scalar.BOOLEAN;
      case INT -> temporalOr(Scalar.INT32, type);
      case LONG -> temporalOr(Scalar.INT64, type);
      case FLOAT -> Scalar.FLOAT;
      case DOUBLE -> Scalar.DOUBLE;
      case STRING, ENUM -> Scalar.STRING;
      case BYTES, FIXED ->
          type.getLogicalType() instanceof LogicalTypes.Decimal decimal
              ? new ValueType.Decimal(decimal.getPrecision(), decimal.getScale())
              : Scalar.BYTES;
    };
  }

  private ValueType struct(Schema type, int depth) {
    if (!enclosing.add(type.getFullName())) {
      return Scalar.ANY;
    }
    Map<String, ValueType> fields = new LinkedHashMap<>();
    type.getFields().forEach(field -> fields.put(field.name(), of(field.schema(), depth + 1)));
    enclosing.remove(type.getFullName());
    return new ValueType.Struct(fields);
  }

  private static Scalar temporalOr(Scalar plain, Schema type) {
    return switch (type.getLogicalType() == null ? "" : type.getLogicalType().getName()) {
      case "date" -> Scalar.DATE;
      case "time-millis" -> Scalar.TIME_MILLIS;
      case "time-micros" -> Scalar.TIME_MICROS;
      case "timestamp-millis" -> Scalar.TIMESTAMP_MILLIS;
      case "timestamp-micros" -> Scalar.TIMESTAMP_MICROS;
      case "timestamp-nanos" -> Scalar.TIMESTAMP_NANOS;
      case "local-timestamp-millis" -> Scalar.LOCAL_TIMESTAMP_MILLIS;
      case "local-timestamp-micros" -> Scalar.LOCAL_TIMESTAMP_MICROS;
      case "local-timestamp-nanos" -> Scalar.LOCAL_TIMESTAMP_NANOS;
      default -> plain;
    };
  }
}
