package dev.funes.compatibility;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.attribute.RecordComponentInfo;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Compares the components of records. A record pattern lists every component in order, so even an
 * added one breaks it. japicmp sees only a new method and a new constructor, which it allows.
 */
final class RecordComponents {
  private RecordComponents() {}

  /** One line for each record in the baseline that has different components in this API. */
  static List<String> changes(Path baseline, Map<String, byte[]> api) throws IOException {
    List<String> changes = new ArrayList<>();
    try (ZipFile jar = new ZipFile(baseline.toFile())) {
      for (ZipEntry entry : Collections.list(jar.entries())) {
        ClassModel released;
        try (InputStream in = jar.getInputStream(entry)) {
          released = ClassFile.of().parse(in.readAllBytes());
        }
        String name = released.thisClass().asInternalName().replace('/', '.');
        byte[] current = api.get(name);
        Optional<List<String>> components = of(released);
        if (components.isPresent()
            && current != null // japicmp reports a removed class.
            && !components.equals(of(ClassFile.of().parse(current)))) {
          changes.add(name + ": RECORD_COMPONENTS_CHANGED");
        }
      }
    }
    return changes;
  }

  /** Empty if the type is not a record. */
  private static Optional<List<String>> of(ClassModel type) {
    return type.findAttribute(Attributes.record())
        .map(record -> record.components().stream().map(RecordComponents::describe).toList());
  }

  private static String describe(RecordComponentInfo component) {
    return component.name().stringValue() + " " + component.descriptor().stringValue();
  }
}
