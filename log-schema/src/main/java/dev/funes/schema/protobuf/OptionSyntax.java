package dev.funes.schema.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Message;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Converts between an option in source text and its uninterpreted form in a descriptor. */
final class OptionSyntax {
  static final String UNINTERPRETED = "uninterpreted_option";

  /** A made-up option or field, which holds in base64 what no imported file declares. */
  static final String UNDECLARED = "undeclared_fields";

  private OptionSyntax() {}

  static void add(OptionElement option, Message.Builder options) {
    var out = UninterpretedOption.newBuilder();
    OptionElement last = option;
    for (Object next = option; next instanceof OptionElement part; next = part.getValue()) {
      out.addNameBuilder().setNamePart(part.getName()).setIsExtension(part.isParenthesized());
      last = part;
    }
    var text = new StringBuilder();
    append(last.getKind(), last.getValue(), text);
    switch (last.getKind()) {
      case STRING -> out.setStringValue(ByteString.copyFromUtf8(last.getValue().toString()));
      case MAP -> out.setAggregateValue(text.substring(1, text.length() - 1));
      default -> out.setIdentifierValue(text.toString());
    }
    options.addRepeatedField(
        options.getDescriptorForType().findFieldByName(UNINTERPRETED), out.build());
  }

  static String name(UninterpretedOption option) {
    return option.getNameList().stream()
        .map(part -> part.getIsExtension() ? "(" + part.getNamePart() + ")" : part.getNamePart())
        .collect(Collectors.joining("."));
  }

  static String print(UninterpretedOption option) {
    return name(option) + " = " + value(option);
  }

  static OptionElement parse(UninterpretedOption option) {
    return ProtoParser.Companion.parse(Location.get("schema"), "option " + print(option) + ";")
        .getOptions()
        .getFirst();
  }

  private static String value(UninterpretedOption option) {
    if (option.hasStringValue()) {
      return ProtoPrinter.quote(option.getStringValue().toStringUtf8());
    } else if (option.hasPositiveIntValue()) {
      return Long.toUnsignedString(option.getPositiveIntValue());
    } else if (option.hasNegativeIntValue()) {
      return Long.toString(option.getNegativeIntValue());
    } else if (option.hasDoubleValue()) {
      return Double.toString(option.getDoubleValue());
    }
    return option.hasIdentifierValue()
        ? option.getIdentifierValue()
        : "{" + option.getAggregateValue() + "}";
  }

  private static void append(OptionElement.Kind kind, Object value, StringBuilder text) {
    String separator = "";
    switch (value) {
      case OptionElement.OptionPrimitive scalar ->
          append(scalar.getKind(), scalar.getValue(), text);
      case OptionElement field -> {
        append(
            field.getKind(),
            field.getValue(),
            text.append('{').append(field.getName()).append(": "));
        text.append('}');
      }
      case Map<?, ?> fields -> {
        text.append('{');
        for (var field : new TreeMap<Object, Object>(fields).entrySet()) {
          text.append(separator).append(field.getKey()).append(": ");
          append(OptionElement.Kind.STRING, field.getValue(), text);
          separator = ", ";
        }
        text.append('}');
      }
      case List<?> items -> {
        text.append('[');
        for (Object item : items) {
          append(OptionElement.Kind.STRING, item, text.append(separator));
          separator = ", ";
        }
        text.append(']');
      }
      default ->
          text.append(
              kind == OptionElement.Kind.STRING ? ProtoPrinter.quote(value.toString()) : value);
    }
  }
}
