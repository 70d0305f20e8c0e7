package dev.funes.chaos.knownbad;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * A bytecode patch for methods of one class of the distribution.
 *
 * @param jarPrefix the start of the jar's name
 * @param className the internal name, with slashes
 * @param changes transform the code of the methods with these names, including all overloads
 */
record ClassPatch(String jarPrefix, String className, Map<String, CodeTransform> changes) {

  /** Patches one method. */
  ClassPatch(String jarPrefix, String className, String method, CodeTransform change) {
    this(jarPrefix, className, Map.of(method, change));
  }

  /**
   * Writes the patched class to a directory that can be prepended to a class path.
   *
   * @param lib the distribution's jars
   */
  void write(Path lib, Path front) throws IOException {
    byte[] changed = original(lib);
    for (Map.Entry<String, CodeTransform> each : changes.entrySet()) {
      changed = patch(ClassFile.of().parse(changed), each.getKey(), each.getValue());
    }
    Path file = front.resolve(className + ".class");
    Files.createDirectories(file.resolve("..").normalize());
    Files.write(file, changed);
  }

  private byte[] patch(ClassModel model, String method, CodeTransform change) throws IOException {
    if (model.methods().stream().noneMatch(each -> each.methodName().equalsString(method))) {
      throw new IOException(className + " has no method " + method + " any more");
    }
    return ClassFile.of()
        .transformClass(
            model,
            ClassTransform.transformingMethodBodies(
                each -> each.methodName().equalsString(method), change));
  }

  /** So that {@code ratis-server-} is not taken for {@code ratis-server-api-}. */
  private static boolean isVersionOf(String jarPrefix, String file) {
    return file.startsWith(jarPrefix) && Character.isDigit(file.charAt(jarPrefix.length()));
  }

  private byte[] original(Path lib) throws IOException {
    Path jar;
    try (Stream<Path> jars = Files.list(lib)) {
      jar =
          jars.filter(each -> isVersionOf(jarPrefix, String.valueOf(each.getFileName())))
              .findFirst()
              .orElseThrow(() -> new IOException("no jar " + jarPrefix + "* in " + lib));
    }
    try (JarFile opened = new JarFile(jar.toFile());
        InputStream in = opened.getInputStream(opened.getEntry(className + ".class"))) {
      return in.readAllBytes();
    }
  }
}
