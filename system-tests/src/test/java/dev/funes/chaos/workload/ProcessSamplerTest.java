package dev.funes.chaos.workload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.NemesisLog;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.RunClock;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
final class ProcessSamplerTest {
  private static final long NATIVE_BYTES = 32 << 20;

  @TempDir Path dir;

  /** Holds native memory until its standard input ends. */
  static final class Holder {
    private Holder() {}

    public static void main(String[] args) throws IOException {
      Arena.global().allocate(NATIVE_BYTES).fill((byte) 1);
      System.out.println("ready");
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }

  /** The sampler subtracts the committed heap from resident memory, so all of it is touched. */
  private static Process startHolder() throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:+UseG1GC",
            "-XX:+AlwaysPreTouch",
            "-XX:NativeMemoryTracking=summary",
            "-Xms16m",
            "-Xmx16m",
            "-cp",
            "target/test-classes",
            Holder.class.getName())
        .start();
  }

  @Test
  void samplesResourceUsage() throws IOException {
    assumeTrue(Files.isDirectory(Path.of("/proc/self/fd")));
    Path data = Files.createDirectories(dir.resolve("data/below"));
    Files.write(data.resolve("file"), new byte[1000]);
    History.begin(dir, Runs.info(Runs.settings("t"), 1));
    Path partition = Files.createDirectories(dir.resolve("data/groups/1/partitions/jobs-0.7"));
    Files.write(partition.resolve("0.log"), new byte[30]);
    Process holder = startHolder();
    try (NemesisLog log = NemesisLog.open(dir, RunClock.started())) {
      assertThat(holder.inputReader(UTF_8).readLine()).isEqualTo("ready");
      ProcessSampler.sample(log, 2, holder.pid(), dir.resolve("data"), Set.of("jobs"), true, true);
      ProcessSampler.sample(log, 3, Long.MAX_VALUE, dir.resolve("nowhere"), Set.of(), false, false);
    } finally {
      holder.destroyForcibly();
    }

    History history = History.load(dir);

    Op.Sample held = history.all(Op.Sample.class).getFirst();
    assertThat(held.node()).isEqualTo(2);
    assertThat(held.heapBytes()).isPositive();
    assertThat(held.descriptors()).isPositive();
    assertThat(held.threads()).isPositive();
    assertThat(held.nativeBytes()).isGreaterThan(NATIVE_BYTES);
    assertThat(held.mallocBytes()).isBetween(NATIVE_BYTES, 2 * NATIVE_BYTES);
    assertThat(held.diskBytes()).isEqualTo(1000);
    assertThat(held.extraDiskBytes()).isEqualTo(30);
    assertThat(history.all(Op.Sample.class))
        .extracting(Op.Sample::young)
        .containsExactly(true, false);
    assertThat(history.all(Op.Sample.class).getLast().threads()).isEqualTo(-1);
  }
}
