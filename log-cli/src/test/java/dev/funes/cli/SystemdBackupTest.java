package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of {@code funes-backup.service} against a secure node, as its README says. */
@Tag("cluster")
class SystemdBackupTest {
  private static final Path UNITS = Path.of("../deploy/systemd");
  private static final String LAUNCHER = "/opt/funes/bin/funes ";

  /** Stands for {@code /etc/funes}. */
  @TempDir Path directory;

  @Test
  void itKeepsTheNewestBackupsAsAUserWithOnlyAlter() throws Exception {
    Files.createDirectory(directory.resolve("store"));
    try (var cluster =
        new FileCluster(directory, 1, "raft-groups: 1\nobject-store: {directory: store}\n")) {
      cluster.home.run("security init --config %s", cluster.config).succeeded();
      cluster.start(1);
      cluster.awaitHealthy();
      cluster.home.run("security issue --config %s --user backup", cluster.config).succeeded();
      for (String file : List.of("user-backup.pem", "user-backup.key")) {
        Files.copy(
            directory.resolve("security-admin/" + file), directory.resolve("security/" + file));
      }
      Map<String, String> environment = new HashMap<>();
      lines("funes-backup.default").stream()
          .filter(line -> line.matches("[A-Z_]+=.*"))
          .forEach(line -> environment.put(line.split("=", 2)[0], line.split("=", 2)[1]));
      environment.put("FUNES_SERVER", cluster.servers());
      Home service = new Home(directory, environment).with("HOME", directory.resolve("service"));
      List<String> commands =
          lines("funes-backup.service").stream()
              .filter(line -> line.startsWith("ExecStart"))
              .map(line -> line.split(LAUNCHER, 2)[1].replace("${BACKUPS_KEPT}", "2"))
              .toList();
      assertThat(service.run("backup create").exitCode()).isEqualTo(ExitCode.DENIED);
      cluster.run("acl add backup --operation alter --cluster");

      for (int day = 1; day <= 3; day++) {
        commands.forEach(command -> service.run(command).succeeded());

        assertThat(directory.resolve("store/backups/manifests").toFile().list())
            .hasSize(Math.min(day, 2));
      }
      service.run("backup verify latest --config %s", cluster.config).succeeded();
    }
  }

  private List<String> lines(String file) throws IOException {
    return Files.readString(UNITS.resolve(file))
        .replace("/etc/funes", directory.toString())
        .lines()
        .toList();
  }
}
