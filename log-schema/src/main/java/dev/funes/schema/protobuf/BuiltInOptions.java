package dev.funes.schema.protobuf;

import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.funes.schema.InvalidSchemaException;
import java.util.List;

/** Checks the options that descriptor.proto declares, as protoc does. */
final class BuiltInOptions {
  private BuiltInOptions() {}

  /** Checks a descriptor and everything that it declares. Throws {@link InvalidSchemaException}. */
  static void check(Message declaration) {
    declaration
        .getAllFields()
        .forEach((field, value) -> {
          for (Object item : value instanceof List<?> items ? items : List.of(value)) {
            if (item instanceof UninterpretedOption option) {
              check(declaration.getDescriptorForType(), option);
            } else if (item instanceof Message part) {
              check(part);
            }
          }
        });
  }

  private static void check(Descriptor options, UninterpretedOption option) {
    if (option.getNameCount() != 1 || option.getName(0).getIsExtension()) {
      return;
    }
    String name = option.getName(0).getNamePart();
    FieldDescriptor field = options.findFieldByName(name);
    if (field == null) {
      return; // A later version of protoc may have it.
    }
    String word = option.getIdentifierValue();
    String expected =
        switch (field.getJavaType()) {
          case STRING -> option.hasStringValue() ? null : "a quoted string";
          case BOOLEAN -> word.matches("true|false") ? null : "true or false";
          case ENUM ->
              field.isRepeated() || field.getEnumType().findValueByName(word) != null
                  ? null
                  : "one of " + field.getEnumType().getValues();
          default -> null;
        };
    if (expected != null) {
      throw new InvalidSchemaException("the option " + name + " must be " + expected);
    }
  }
}
