package dev.funes.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerJavaTest {
  private final Properties properties = new Properties();
  private final Map<String, String> environment = new HashMap<>();
  @TempDir Path user;

  @BeforeEach
  void runOnJava21() throws IOException {
    properties.setProperty("user.home", user.toString());
    properties.setProperty("java.home", install(".jdks/21", "21.0.4"));
  }

  @Test
  void eachSourceTakesPrecedenceOverThePreviousOne() throws IOException {
    install(".jdks/mac/Contents/Home", "25");
    assertFinds(".jdks/mac/Contents/Home");
    Files.createSymbolicLink(user.resolve("java"), Path.of(install("linked", "26-ea"), "bin/java"));
    environment.put("PATH", user.resolve("missing") + ":" + user);
    assertFinds("linked");
    environment.put("JAVA_HOME", properties.getProperty("java.home"));
    environment.put("JAVA_HOME_25_X64", install("ci", "25.0.1"));
    assertFinds("ci");
    properties.setProperty("java.home", install("own", "25"));
    assertFinds("own");
    environment.put("FUNES_JAVA_HOME", install("variable", "25"));
    assertFinds("variable");
    properties.setProperty("funes.java.home", install("my java", "25"));
    assertFinds("my java");
  }

  @Test
  void explainsWhatToInstall() {
    assertThatIllegalStateException()
        .isThrownBy(this::find)
        .withMessageContainingAll("Java 25", "FUNES_JAVA_HOME", "-Dfunes.java.home");
  }

  @Test
  void rejectsAnUnusableSelectionInsteadOfSearching() throws IOException {
    install(".jdks/25", "25");
    environment.put("FUNES_JAVA_HOME", install("old", "1.8.0_402"));
    assertThatIllegalStateException()
        .isThrownBy(this::find)
        .withMessageContainingAll("FUNES_JAVA_HOME", "has Java 8");
    properties.setProperty("funes.java.home", user.toString());
    assertThatIllegalStateException()
        .isThrownBy(this::find)
        .withMessageContainingAll("funes.java.home", "has no Java");
  }

  private void assertFinds(String home) throws IOException {
    assertThat(find().toRealPath()).isEqualTo(user.resolve(home + "/bin/java").toRealPath());
  }

  private Path find() {
    return ServerJava.find(properties, environment, List.of("missing", ".jdks"));
  }

  private String install(String name, String version) throws IOException {
    Path home = user.resolve(name);
    Files.createFile(Files.createDirectories(home.resolve("bin")).resolve("java"))
        .toFile()
        .setExecutable(true);
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    return home.toString();
  }
}
