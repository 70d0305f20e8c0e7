package dev.funes.cli.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.LoggerFactory;

/**
 * Writes the state of this process to a file every second. With it, {@code bin/funes-health} needs
 * no port, TLS or JVM.
 */
final class HealthFile {
  private static final String VARIABLE = "FUNES_HEALTH_FILE";
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private volatile BooleanSupplier readiness = () -> false;

  private HealthFile() {}

  /**
   * Writes until the process ends, if the environment names a file.
   *
   * @param needsPeers whether to report "starting" until the first readiness
   */
  static HealthFile start(Map<String, String> environment, boolean needsPeers) {
    HealthFile health = new HealthFile();
    String file = environment.getOrDefault(VARIABLE, "");
    if (!file.isEmpty()) {
      Thread.ofPlatform()
          .daemon()
          .name("funes-health-file")
          .start(() -> health.run(Path.of(file), needsPeers));
    }
    return health;
  }

  void follow(BooleanSupplier isReady) {
    readiness = isReady;
  }

  private void run(Path file, boolean needsPeers) {
    Path next = Path.of(file + ".next");
    boolean isStarting = needsPeers;
    boolean hasWarned = false;
    while (true) {
      try {
        boolean isReady = readiness.getAsBoolean();
        isStarting &= !isReady;
        Files.writeString(next, isReady ? "ready\n" : isStarting ? "starting\n" : "not ready\n");
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
      } catch (IOException | RuntimeException e) {
        if (!hasWarned) {
          LoggerFactory.getLogger(HealthFile.class)
              .warn("cannot update {}: {}", VARIABLE, e.toString());
        }
        hasWarned = true;
      }
      LockSupport.parkNanos(INTERVAL.toNanos());
    }
  }
}
