package dev.funes.chaos.cluster;

import dev.funes.client.ClientConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Function;

/**
 * Verifies and restores the backups of a cluster with the distribution's commands. Not thread-safe.
 */
public record BackupCommands(ChaosCluster source, StoreDirectory store) {
  public void verify(String backup) throws IOException {
    Shell.must(funes(), "backup", "verify", backup, "--store", store.path().toString());
  }

  /**
   * Restores a backup into one node on loopback, which has its own store, and runs that node for
   * the reader.
   */
  public <T> T restore(String backup, Function<ClientConfig.Builder, T> reader) throws IOException {
    Path home = source.directory().resolve("restored").resolve(backup);
    ClusterOptions options =
        ClusterOptions.forRestore(source.options().funes()).withStore(StoreDirectory.create(home));
    try (ChaosCluster restored =
        ChaosCluster.open(
            home, source.runId() + "r", options, MachineCapabilities.plain(), _ -> {})) {
      String config = home.resolve("cluster.yaml").toString();
      Shell.must(
          funes(),
          "restore",
          backup,
          "--config",
          config,
          "--node",
          "1",
          "--store",
          store.path().toString(),
          // The checks compare offsets with those of the source, and allow for retention.
          "--offset-gap=0",
          "--allow-data-loss");
      restored.startAll();
      restored.awaitRecovered();
      return reader.apply(restored.client());
    }
  }

  private String funes() {
    return source.options().funes().toString();
  }
}
