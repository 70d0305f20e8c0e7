package dev.funes.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code bin/funes} works on machines that differ from the one that built it. */
@Tag("cluster")
class LauncherTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"25", "25.0.3", "26-ea", "27.0.1", "100"})
  void usesJavaHomeFromVersion25On(String version) throws Exception {
    assertThat(launch(version, "--version")).contains("dev.funes.cli.Funes");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.8.0_402", "21.0.5", "24"})
  void skipsAnOlderJavaHome(String version) throws Exception {
    try (Distribution funes = withJavaHome(version)) {
      funes.start("--version").waitFor();
    }

    assertThat(directory.resolve("started")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"server", "dev", "perf"})
  void loadsNoMachineCodeFromTheAotCache(String command) throws Exception {
    assertThat(launch("25.0.3", command)).contains("-XX:-AOTAdapterCaching", "-XX:-AOTStubCaching");
  }

  @ParameterizedTest
  @CsvSource({
    "-s node:7070 perf produce, -Xmx512m",
    "--timeout 1s --server=node -snode perf e2e, -Xmx512m",
    "--verbose dev, -Xmx1g",
    "-s perf topic list, -XX:+UseSerialGC",
  })
  void choosesFlagsByTheCommandAfterTheOptions(String line, String flag) throws Exception {
    assertThat(launch("25.0.3", line)).contains(flag).endsWith(line.split(" "));
  }

  @ParameterizedTest
  @CsvSource({
    "memory.max, 4294967296, 1638m, 819m",
    "memory/memory.limit_in_bytes, 1073741824, 409m, 204m",
    "memory.max, 137438953472, 8192m, 4096m",
    "memory.max, max, 1g, 512m",
    "memory/memory.limit_in_bytes, 9223372036854771712, 1g, 512m",
  })
  void sizesANodeByTheMemoryLimit(String file, String limit, String heap, String direct)
      throws Exception {
    Files.createDirectories(directory.resolve("cgroup/memory"));
    Files.writeString(directory.resolve("cgroup").resolve(file), limit + "\n");

    assertThat(launch("25.0.3", "server"))
        .contains("-Xmx" + heap, "-XX:MaxDirectMemorySize=" + direct);
  }

  @Test
  void givesLoginPluginsOnlyToTheCopier() throws Exception {
    try (Distribution funes = withJavaHome("25.0.3")) {
      funes.setEnvironment("FUNES_MIRROR_CLASSPATH", "/my plugins/*");

      assertThat(funes.run("mirror run")).anyMatch(each -> each.endsWith(".jar:/my plugins/*"));
      assertThat(funes.run("server")).noneMatch(each -> each.contains("my plugins"));
    }
  }

  @Test
  void leavesTheHeapToAPercentageThatTheUserSets() throws Exception {
    try (Distribution funes = withJavaHome("25.0.3")) {
      funes.setEnvironment("FUNES_JAVA_OPTS", "-XX:MaxRAMPercentage=60");

      assertThat(funes.run("server")).noneMatch(flag -> flag.isEmpty() || flag.startsWith("-Xmx"));
    }
  }

  @Test
  void startsNoNodeOnAnotherPlatform() throws Exception {
    try (Distribution funes = withJavaHome("25.0.3")) {
      Files.writeString(
          directory.resolve("jdk/release"),
          "JAVA_VERSION=\"25\"\nOS_NAME=\"AIX\"\nOS_ARCH=\"ppc64\"\n");

      assertThatThrownBy(() -> funes.run("server")).hasMessageContaining("Java is for AIX-ppc64");
    }
    assertThat(directory.resolve("started")).doesNotExist();
  }

  /** A directory that does not exist rules out unpacking as noexec does, and needs no root. */
  @Test
  @Tag("slow")
  void everyCodecWorksWithoutAUsableTemporaryDirectory() throws Exception {
    List<Integer> ports = FreePorts.pick(2);
    Path config = directory.resolve("cluster.yaml");
    Files.writeString(
        config,
        "{cluster: c, data: data, nodes: [{id: 1, host: 127.0.0.1, port: %d, raft-port: %d}]}"
            .formatted(ports.get(0), ports.get(1)));
    List<String> codecs = List.of("zstd", "snappy", "lz4", "gzip");

    try (Distribution funes = new Distribution(directory)) {
      funes.setEnvironment("FUNES_JAVA_OPTS", "-Djava.io.tmpdir=" + config.resolve("impossible"));
      funes.setEnvironment("FUNES_SERVER", "127.0.0.1:" + ports.get(0));
      funes.start("server --config cluster.yaml --node 1");
      funes.run("cluster status --wait-healthy --timeout 2m");
      funes.run("topic create t");
      for (String codec : codecs) {
        funes.run("produce t --compression " + codec + " " + codec.repeat(100));
      }

      assertThat(funes.run("consume t -o start -e"))
          .isEqualTo(codecs.stream().map(codec -> codec.repeat(100)).toList());
    }
  }

  /** The arguments that the launcher passes to a JDK of this version. */
  private List<String> launch(String version, String command) throws Exception {
    try (Distribution funes = withJavaHome(version)) {
      return funes.run(command);
    }
  }

  private Distribution withJavaHome(String version) throws IOException {
    Path home = directory.resolve("jdk");
    Path java = Files.createDirectories(home.resolve("bin")).resolve("java");
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    Files.writeString(java, "#!/bin/sh\n: >started\nprintf '%s\\n' \"$@\"\n");
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
    Distribution funes = new Distribution(directory);
    funes.setEnvironment("JAVA_HOME", home.toString());
    funes.setEnvironment("FUNES_CGROUP_ROOT", directory.resolve("cgroup").toString());
    return funes;
  }
}
