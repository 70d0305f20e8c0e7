package dev.funes.http.admin;

import static dev.funes.http.admin.Api.eventually;
import static dev.funes.http.admin.Api.row;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.http.TestHttp;
import dev.funes.server.testing.FunesCluster;
import dev.funes.store.StoreSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Node 1 coordinates the backups, and node 2 reports them. */
@Tag("cluster")
class BackupRoutesTest {
  @TempDir static Path directory;

  private final Path store = directory.resolve("store");

  @RegisterExtension
  final FunesCluster cluster =
      FunesCluster.ofNodes(3)
          .withListener("http")
          .withObjectStore(new StoreSettings.Directory(store));

  @Test
  void theLastBackupComesFromTheStoreAndALaterFailureIsShown() throws IOException {
    Files.createDirectory(store);
    Api api = new Api(TestHttp.of(cluster, 2));
    assertThat(row(api.get("/backups/last"), "configured", "last", "attempt"))
        .isEqualTo("true null null");
    assertThat(TestHttp.of(cluster, 2).get("/metrics").text())
        .containsPattern("(?m)^funes_backup_store_configured\\S* 1");

    String id;
    try (Admin admin = Admin.open(ClientConfig.builder().servers(cluster.address(1)).build())) {
      backUp(admin, api);
      id = backUp(admin, api);

      Files.move(store, directory.resolve("unmounted"));
      String failed = admin.startBackup(false, 0).id();
      JsonNode overview =
          eventually()
              .until(
                  () -> api.get("/backups/last"),
                  got -> got.at("/attempt/state").asText().equals("failed"));
      assertThat(overview.at("/attempt/id").asText()).isEqualTo(failed);
      assertThat(row(overview, "storeProblem")).contains("is not a directory");
    }

    Files.move(directory.resolve("unmounted"), store);
    Files.writeString(store.resolve("backups/manifests/29990101-000000-0000"), "damaged");
    cluster.kill(1);
    Api other = new Api(TestHttp.of(cluster, 3));
    assertThat(other.get("/backups/last").at("/last/id").asText()).isEqualTo(id);
    assertThat(row(other.get("/connections"), "missingNodes")).isEqualTo("[1]");
  }

  private static String backUp(Admin admin, Api api) {
    String id = admin.startBackup(false, 0).id();
    eventually()
        .until(
            () -> api.get("/backups/last"),
            got -> got.at("/last/id").asText().equals(id) && got.get("attempt").isNull());
    return id;
  }
}
