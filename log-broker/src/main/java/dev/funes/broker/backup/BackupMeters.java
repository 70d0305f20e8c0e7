package dev.funes.broker.backup;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.atomic.AtomicLong;

/** The metrics of the backups that a node has coordinated or uploaded. Thread-safe. */
final class BackupMeters {
  private final Counter uploadedBytes;
  private final Counter failures;
  private final Counter damagedChunks;
  private final AtomicLong newestMillis = new AtomicLong();

  BackupMeters(MeterRegistry registry, boolean hasStore) {
    this.uploadedBytes =
        Counter.builder("backup.uploaded.bytes")
            .description("Bytes that this node has uploaded for backups")
            .register(registry);
    this.failures =
        Counter.builder("backup.failures")
            .description("Failed backups that this node coordinated")
            .register(registry);
    this.damagedChunks =
        Counter.builder("backup.damaged.chunks")
            .description("Corrupt or missing chunks of earlier backups that this node has found")
            .register(registry);
    Gauge.builder("backup.store.configured", () -> hasStore ? 1 : 0)
        .description("1 if this node has an object store for backups, otherwise 0")
        .register(registry);
    Gauge.builder("backup.last.success.timestamp.seconds", newestMillis, at -> at.get() / 1e3)
        .description("The time of the last complete backup that this node coordinated, or 0")
        .register(registry);
  }

  void uploaded(long bytes) {
    uploadedBytes.increment((double) bytes);
  }

  void foundDamage() {
    damagedChunks.increment();
  }

  void failed() {
    failures.increment();
  }

  void completed(long timeMillis) {
    newestMillis.set(timeMillis);
  }
}
