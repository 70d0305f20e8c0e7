package dev.funes.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.readme.ShellSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The build, the command and the testkit find the same JDKs, on a system made of stubs. */
@Tag("cluster")
class JdkSearchTest {
  private static final String FIND_JDK = "deploy/find-jdk";
  private static final String LAUNCHER = "log-cli/src/main/dist/bin/funes";

  @TempDir Path directory;
  @AutoClose private ShellSession shell;

  @BeforeEach
  void createADistribution() throws Exception {
    Path system = Files.createDirectory(directory.resolve("a system"));
    shell =
        new ShellSession(system, directory, Map.of("REAL", Path.of("..").toRealPath().toString()));
    shell.run(
        """
        mkdir -p bin etc home jdk/bin funes/bin funes/lib/native/Linux-x86_64
        cp "$REAL/%s" "$REAL/%s" funes/bin
        touch funes/lib/native/Linux-x86_64/librocksdbjni-linux64.so
        echo '#!/bin/sh' | tee bin/java jdk/bin/javac >jdk/bin/java
        echo 'echo started' >>jdk/bin/java
        chmod +x bin/java jdk/bin/*
        (echo 'JAVA_VERSION="25"' && echo 'OS_NAME="Linux"' && echo 'OS_ARCH="x86_64"') >jdk/release
        """
            .formatted(FIND_JDK, LAUNCHER));
  }

  /** Relative ones are in the user's home. */
  static List<String> folders() throws IOException {
    return quoted("testkit/src/main/java/dev/funes/testkit/ServerJava.java", "DIRECTORIES =");
  }

  @Test
  void allThreeHaveTheSameList() throws Exception {
    List<String> inScripts =
        folders().stream()
            .map(each -> (each.startsWith("/") ? "$system" : "$user/") + each)
            .toList();

    assertThat(quoted(FIND_JDK, "for folder in")).isEqualTo(inScripts);
    assertThat(quoted(LAUNCHER, "for folder in")).isEqualTo(inScripts);
  }

  @ParameterizedTest
  @MethodSource("folders")
  void bothScriptsFindAJdkInEachFolder(String folder) throws Exception {
    String installation = (folder.startsWith("/") ? "." : "home/") + folder + "/temurin";
    String home = folder.contains("Library") ? "/Contents/Home" : "";
    shell.run("mkdir -p %1$s%2$s && mv jdk/* %1$s%2$s".formatted(installation, home));

    assertThat(run("find-jdk").getFirst()).endsWith(folder + "/temurin" + home);
    assertThat(run("funes version")).containsExactly("started", "exit 0");
  }

  @Test
  void theCommandFindsMavensToolchain() throws Exception {
    assertThat(run("funes version").getFirst()).contains("Java 25 or newer is required");

    shell.run("mkdir home/.m2 && echo \"<jdkHome>$PWD/jdk</jdkHome>\" >home/.m2/toolchains.xml");
    assertThat(run("funes version")).containsExactly("started", "exit 0");
  }

  @Test
  void withMuslANodeNeedsADistributionForIt() throws Exception {
    shell.run(
        "touch etc/alpine-release && echo 'LIBC=\"musl\"' >>jdk/release && mv jdk funes/runtime");

    assertThat(run("funes server"))
        .containsExactly(
            "funes: this distribution needs glibc, but Java is for musl, as on Alpine; use a system with glibc, such as Debian",
            "exit 1");
    assertThat(run("funes topic list")).containsExactly("started", "exit 0");

    shell.run("touch funes/lib/native/Linux-x86_64/librocksdbjni-linux64-musl.so");
    assertThat(run("funes dev")).endsWith("started", "exit 0");
  }

  @Test
  void onAlpineTheBundledJavaNeedsGlibc() throws Exception {
    shell.run("touch etc/alpine-release && mv jdk funes/runtime");

    assertThat(run("funes version")).hasSize(2).first().asString().contains("needs glibc");

    shell.run("mkdir lib64 && touch lib64/ld-linux-x86-64.so.2");
    assertThat(run("funes version")).containsExactly("started", "exit 0");
  }

  /** The quoted words from the marker to the next semicolon. */
  private static List<String> quoted(String file, String marker) throws IOException {
    String text = Files.readString(Path.of("..", file));
    int start = text.indexOf(marker);
    return Pattern.compile("\"([^\"]+)\"")
        .matcher(text.substring(start, text.indexOf(';', start)))
        .results()
        .map(match -> match.group(1))
        .toList();
  }

  private List<String> run(String command) throws Exception {
    return shell.run(
        "env -i HOME=\"$PWD/home\" FUNES_SYSTEM_ROOT=\"$PWD\" FUNES_CGROUP_ROOT=\"$PWD\" PATH=\"$PWD/bin:$PATH\" funes/bin/%s 2>&1; echo \"exit $?\""
            .formatted(command));
  }
}
