package dev.funes.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.readme.ShellSession;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs copies of the scripts in a small checkout, on a system that shows them no JDK. */
@Tag("cluster")
class BuildScriptsTest {
  private static final String WITHOUT_JDK =
      "env -i HOME=\"$PWD/home\" FUNES_SYSTEM_ROOT=\"$PWD\" PATH=\"$PWD/bin:$PATH\" ";

  @TempDir Path directory;
  @AutoClose private ShellSession shell;

  @BeforeEach
  void createABuiltCheckout() throws Exception {
    Path checkout = Files.createDirectory(directory.resolve("a checkout"));
    shell =
        new ShellSession(
            checkout, directory, Map.of("REAL", Path.of("..").toRealPath().toString()));
    shell.run(
        """
        mkdir -p bin etc home deploy core/src/main/java core/src/test/java log-cli/target/funes-1/lib/native
        cp -R "$REAL/deploy/build" "$REAL/deploy/find-jdk" "$REAL/deploy/version" "$REAL/deploy/quickstart" deploy
        cp "$REAL/deploy/find-maven" deploy && cp "$REAL/mvnw" . && cp "$REAL/bin/funes" bin
        echo '#!/bin/sh' >bin/java && chmod +x bin/java
        echo '  <revision>1</revision>' >pom.xml
        touch core/src/main/java/A.java
        find . -exec touch -t 202001010000 {} +
        """);
  }

  @ParameterizedTest
  @CsvSource({
    "debian, 13, apt-get install openjdk-25-jdk-headless",
    "ubuntu, 24.04, apt-get install openjdk-25-jdk-headless",
    "rocky, 9.7, dnf install java-25-openjdk-devel",
    "debian, 12, tar -xz -C ~/.jdks",
  })
  void withoutAJdkEveryCommandStopsWithAnInstallationCommand(
      String id, String release, String advice) throws Exception {
    shell.run("printf 'ID=%s\\nVERSION_ID=\"%s\"\\n' >etc/os-release".formatted(id, release));

    for (String command : List.of("deploy/find-jdk", "deploy/quickstart/run", "./mvnw verify")) {
      List<String> lines = run(command);

      assertThat(lines).as(command).hasSize(3).endsWith("exit 1");
      assertThat(lines.get(1)).endsWith(advice);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mkdir home/.jdks && ln -s \"$JDK\" home/.jdks/jdk-25",
        "mkdir -p usr/lib/jvm && ln -s \"$JDK\" usr/lib/jvm/java-25",
        "mkdir home/.m2 && printf '  <jdkHome>%s</jdkHome>\\r\\n' \"$JDK\" >home/.m2/toolchains.xml",
      })
  void findsAnInstalledJdk(String installation) throws Exception {
    Path jdk = Path.of(System.getProperty("java.home")).toRealPath();
    shell.run("JDK='" + jdk + "' && " + installation);

    assertThat(Path.of(run("deploy/find-jdk").getFirst()).toRealPath()).isEqualTo(jdk);
  }

  @ParameterizedTest
  @CsvSource({"3.8.7, ./mvnw", "3.9.16, ./mvnw", "3.10.0, mvn", "4.0.0, mvn"})
  void anOldMavenIsReplacedByTheWrapper(String version, String command) throws Exception {
    shell.run("printf '#!/bin/sh\\necho Apache Maven " + version + "\\n' >bin/mvn");
    shell.run("chmod +x bin/mvn");

    assertThat(run("deploy/find-maven")).containsExactly(command, "exit 0");
  }

  @Test
  void keepsTheBuildIfOnlyTestsAndDocumentsChanged() throws Exception {
    shell.run("touch README.md core/src/test/java/ATest.java");

    assertThat(run("deploy/build").getFirst()).endsWith("/log-cli/target/funes-1/bin/funes");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "touch pom.xml",
        "touch core/src/main/java/A.java",
        "rm core/src/main/java/A.java",
        "rm -r log-cli/target",
      })
  void beginsABuildAfterAChange(String change) throws Exception {
    shell.run(change);

    // The first step of a build is to find the JDK.
    assertThat(run("deploy/build").getFirst()).startsWith("Funes needs JDK 25");
  }

  @Test
  void theLauncherBuildsOnlyIfThereIsNoBuild() throws Exception {
    shell.run(
        """
        mkdir log-cli/target/funes-1/bin && ln -s /usr/bin/env log-cli/target/funes-1/bin/funes
        touch core/src/main/java/A.java
        ln -s bin/funes link
        """);
    assertThat(run("./link echo 'one  word'")).containsExactly("one  word", "exit 0");

    shell.run("rm -r log-cli/target");
    assertThat(run("bin/funes version").getFirst()).startsWith("Funes needs JDK 25");
  }

  private List<String> run(String command) throws Exception {
    return shell.run(WITHOUT_JDK + command + " 2>&1; echo \"exit $?\"");
  }
}
