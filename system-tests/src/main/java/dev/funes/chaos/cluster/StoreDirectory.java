package dev.funes.chaos.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * A directory store that can fail. The nodes reach it through a link, which dangles during an
 * outage.
 */
public final class StoreDirectory {
  private final Path home;

  private StoreDirectory(Path home) {
    this.home = home;
  }

  /** Creates an empty store in the directory of a cluster. */
  public static StoreDirectory create(Path home) throws IOException {
    StoreDirectory store = new StoreDirectory(home.toAbsolutePath());
    Files.createDirectories(store.objects());
    store.setAvailable(true);
    return store;
  }

  /** Returns the path in the nodes' configuration. */
  public Path path() {
    return home.resolve("store");
  }

  /** Where the objects are, also during an outage. */
  public Path objects() {
    return home.resolve("objects");
  }

  public void setAvailable(boolean available) throws IOException {
    Path link =
        Files.createSymbolicLink(
            home.resolve("store.new"), available ? objects() : home.resolve("absent"));
    Files.move(link, path(), StandardCopyOption.ATOMIC_MOVE);
  }
}
