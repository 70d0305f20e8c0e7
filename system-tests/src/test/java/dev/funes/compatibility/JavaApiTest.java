package dev.funes.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.GroupInfo;
import dev.funes.client.Producer;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.RecordAttribute;
import java.lang.classfile.attribute.RecordComponentInfo;
import java.lang.constant.ConstantDescs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the public Java API with the released one. Additions are allowed, except record
 * components.
 */
class JavaApiTest {
  private static final Path BASELINE = Baselines.DIRECTORY.resolve("java-api.jar");

  @TempDir Path directory;

  @Test
  void programsWrittenAgainstTheReleasedApiStillCompileAndLink() throws IOException {
    Map<String, byte[]> api = PublicApi.current();

    assertThat(breaksIn(api)).isEmpty();
    if (Baselines.UPDATE) {
      PublicApi.writeJar(api, BASELINE);
    }
  }

  @Test
  void aRemovedMethodAndARemovedClassAreReported() throws IOException {
    Map<String, byte[]> api = PublicApi.current();
    api.remove("dev.funes.record.Murmur2");
    ClassTransform withoutFlush =
        ClassTransform.dropping(
            element -> element instanceof MethodModel m && m.methodName().equalsString("flush"));
    api.compute(
        Producer.class.getName(),
        (_, bytes) -> ClassFile.of().transformClass(ClassFile.of().parse(bytes), withoutFlush));

    assertThat(breaksIn(api))
        .contains(
            "dev.funes.client.Producer.flush: METHOD_REMOVED",
            "dev.funes.record.Murmur2: CLASS_REMOVED");
  }

  @Test
  void anAddedRecordComponentIsReported() throws IOException {
    Map<String, byte[]> api = PublicApi.current();
    ClassTransform withComponent =
        (builder, element) -> {
          if (element instanceof RecordAttribute record) {
            List<RecordComponentInfo> components = new ArrayList<>(record.components());
            components.add(RecordComponentInfo.of("added", ConstantDescs.CD_int));
            builder.with(RecordAttribute.of(components));
          } else {
            builder.with(element);
          }
        };
    api.compute(
        GroupInfo.class.getName(),
        (_, bytes) -> ClassFile.of().transformClass(ClassFile.of().parse(bytes), withComponent));

    assertThat(breaksIn(api)).contains("dev.funes.client.GroupInfo: RECORD_COMPONENTS_CHANGED");
  }

  private List<String> breaksIn(Map<String, byte[]> api) throws IOException {
    Path jar = directory.resolve("current.jar");
    PublicApi.writeJar(api, jar);
    List<String> breaks = new ArrayList<>(RecordComponents.changes(BASELINE, api));
    for (JApiClass type :
        new JarArchiveComparator(new JarArchiveComparatorOptions())
            .compare(
                new JApiCmpArchive(BASELINE.toFile(), "released"),
                new JApiCmpArchive(jar.toFile(), "current"))) {
      String name = type.getFullyQualifiedName();
      report(name, type, breaks);
      report(name, type.getSuperclass(), breaks);
      type.getInterfaces().forEach(each -> report(name, each, breaks));
      type.getConstructors().forEach(each -> report(name + ".<init>", each, breaks));
      type.getMethods().forEach(each -> report(name + "." + each.getName(), each, breaks));
      type.getFields().forEach(each -> report(name + "." + each.getName(), each, breaks));
    }
    return breaks;
  }

  private static void report(String name, JApiCompatibility element, List<String> breaks) {
    element.getCompatibilityChanges().stream()
        .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
        .forEach(change -> breaks.add(name + ": " + change.getType()));
  }
}
