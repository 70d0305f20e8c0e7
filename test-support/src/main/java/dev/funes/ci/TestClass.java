package dev.funes.ci;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * A top-level test class.
 *
 * @param module the module's directory, such as {@code listeners/kafka}
 * @param name the qualified name
 */
record TestClass(String module, String name) {

  /**
   * Returns the compiled classes of a module in which Maven's profile {@code slow} finds a test.
   */
  static List<TestClass> slowOnesOf(Path root, String module) throws IOException {
    return new CompiledTests(root.resolve(module).resolve("target/test-classes"))
        .tests().stream()
            .filter(test -> isSlow(test.tags()))
            .map(test -> test.name().replaceFirst("[$#].*", "").replace('/', '.'))
            .filter(name -> name.endsWith("Test") || name.endsWith("IT"))
            .distinct()
            .map(name -> new TestClass(module, name))
            .toList();
  }

  private static boolean isSlow(Set<String> tags) {
    return (tags.contains("cluster") || tags.contains("slow")) && !tags.contains("ecosystem");
  }

  /** Returns the source file, relative to the root of the checkout. */
  String source() {
    return module + "/src/test/java/" + name.replace('.', '/') + ".java";
  }
}
