package dev.funes.compatibility;

import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads the class files of a module, from its jar or from its output directory. */
final class CompiledClasses {
  private CompiledClasses() {}

  /** The class files of the module that has this class, by binary class name. */
  static SortedMap<String, byte[]> of(Class<?> member) throws IOException {
    String location = member.getProtectionDomain().getCodeSource().getLocation().toString();
    Path module = Path.of(URI.create(location));
    if (Files.isDirectory(module)) {
      return below(module);
    }
    try (FileSystem jar = FileSystems.newFileSystem(module)) {
      return below(jar.getPath("/"));
    }
  }

  private static SortedMap<String, byte[]> below(Path root) throws IOException {
    SortedMap<String, byte[]> classes = new TreeMap<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
        String name = root.relativize(file).toString().replace('/', '.');
        classes.put(name.substring(0, name.lastIndexOf('.')), Files.readAllBytes(file));
      }
    }
    return classes;
  }
}
