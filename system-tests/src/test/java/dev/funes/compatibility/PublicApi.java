package dev.funes.compatibility;

import dev.funes.client.Producer;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.record.RecordBatch;
import dev.funes.security.TokenSettings;
import dev.funes.server.FunesNode;
import dev.funes.store.StoreSettings;
import dev.funes.testkit.FunesServer;
import java.io.IOException;
import java.lang.classfile.AccessFlags;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFile.ConstantPoolSharingOption;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** The Java API that applications may use, as class files without code or private members. */
final class PublicApi {
  private static final Set<String> PACKAGES =
      Set.of(
          "dev.funes.client", "dev.funes.record", "dev.funes.server.testing", "dev.funes.testkit");

  /** Types of other packages that the signatures of {@code dev.funes.server.testing} need. */
  private static final Set<String> TYPES =
      Set.of(
          "dev.funes.cluster.NodeEndpoint",
          "dev.funes.cluster.NodeId",
          "dev.funes.replication.GroupLimits",
          "dev.funes.replication.ReplicaLimits",
          "dev.funes.replication.ScrubLimits",
          "dev.funes.security.TokenSettings",
          "dev.funes.security.tls.TlsMode",
          "dev.funes.server.FunesNode",
          "dev.funes.server.grpc.ApiLimits",
          "dev.funes.store.StoreSettings");

  private static final ClassFile CLASS_FILE = ClassFile.of(ConstantPoolSharingOption.NEW_POOL);

  private PublicApi() {}

  /** The API of this build, by binary class name. */
  static SortedMap<String, byte[]> current() throws IOException {
    SortedMap<String, byte[]> api = new TreeMap<>();
    for (Class<?> module :
        List.of(
            Producer.class,
            RecordBatch.class,
            FunesNode.class,
            NodeEndpoint.class,
            TokenSettings.class,
            StoreSettings.class,
            FunesServer.class)) {
      Map<String, byte[]> classes = CompiledClasses.of(module);
      classes.forEach((name, bytes) -> {
        if (isGuarded(name) && isAccessible(name, classes)) {
          api.put(name, signaturesOf(CLASS_FILE.parse(bytes), name));
        }
      });
    }
    return api;
  }

  /** Writes the same bytes for the same classes. */
  static void writeJar(Map<String, byte[]> classes, Path jar) throws IOException {
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
      for (Map.Entry<String, byte[]> each : classes.entrySet()) {
        ZipEntry entry = new ZipEntry(each.getKey().replace('.', '/') + ".class");
        entry.setTimeLocal(LocalDateTime.of(2000, 1, 1, 0, 0));
        zip.putNextEntry(entry);
        zip.write(each.getValue());
      }
    }
  }

  private static boolean isGuarded(String name) {
    return TYPES.contains(name.replaceFirst("\\$.*", ""))
        || PACKAGES.contains(name.substring(0, name.lastIndexOf('.')));
  }

  /** A member of an interface is always public, but not accessible if the interface is not. */
  private static boolean isAccessible(String name, Map<String, byte[]> classes) {
    int nested = name.lastIndexOf('$');
    byte[] bytes = classes.get(name);
    return bytes != null
        && isVisible(CLASS_FILE.parse(bytes).flags())
        && (nested < 0 || isAccessible(name.substring(0, nested), classes));
  }

  private static byte[] signaturesOf(ClassModel type, String name) {
    ClassTransform visibleMembers =
        ClassTransform.dropping(element ->
            switch (element) {
              case FieldModel field -> !isVisible(field.flags());
              case MethodModel method -> !isVisible(method.flags()) || isInternal(name, method);
              default -> false;
            });
    return CLASS_FILE.transformClass(
        type,
        visibleMembers.andThen(
            ClassTransform.transformingMethods(
                MethodTransform.dropping(CodeModel.class::isInstance))));
  }

  private static boolean isInternal(String type, MethodModel method) {
    return type.equals(FunesNode.class.getName()) && method.methodName().equalsString("replica");
  }

  private static boolean isVisible(AccessFlags flags) {
    return flags.has(AccessFlag.PUBLIC) || flags.has(AccessFlag.PROTECTED);
  }
}
