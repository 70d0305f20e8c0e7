package dev.funes.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs Jazzer on the parsers with a 256 MiB heap. The default is a short run with a fixed seed. For
 * a long one with a random seed, set {@code funes.fuzz.seconds} and {@code funes.fuzz.only}. A
 * failure leaves its input in the directory that the message names.
 */
@Tag("slow")
final class FuzzTest {
  private static final int SECONDS = Integer.getInteger("funes.fuzz.seconds", 0);
  private static final int SHORT_RUNS = 30_000;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void noInputCrashesHangsOrExhaustsAParser() throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=" + (SECONDS > 0 ? 4 : 1),
                "-XX:+EnableDynamicAgentLoading",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-D" + Parsers.ONLY + "=" + System.getProperty(Parsers.ONLY, ""),
                "-cp",
                System.getProperty("java.class.path"),
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + Parsers.class.getName(),
                "--instrumentation_includes=" + instrumented(),
                "--custom_hook_includes=dev.funes.**",
                "-max_len=4096",
                "-timeout=120",
                corpus().toString()));
    command.addAll(
        SECONDS > 0
            ? List.of("-max_total_time=" + SECONDS)
            : List.of("-seed=1", "-runs=" + SHORT_RUNS));

    List<String> output = run(command, SECONDS + 300);

    assertThat(output).anyMatch(line -> line.startsWith("Done "));
    output.stream().filter(line -> line.contains("DONE")).forEach(System.out::println);
  }

  /** Instrumenting the libraries takes too long for the short run. */
  private static String instrumented() {
    return SECONDS > 0
        ? "dev.funes.**:org.apache.kafka.common.message.**:com.nimbusds.**"
        : "dev.funes.**";
  }

  private Path corpus() throws Exception {
    Path data = Path.of("src/test/compatibility/data-format-3.tar.gz").toAbsolutePath();
    run(List.of("tar", "-xzf", data.toString(), "node-1"), 120);
    Path corpus = Files.createDirectory(directory.resolve("corpus"));
    for (int target = 0; target < Parsers.TARGETS.size(); target++) {
      List<byte[]> seeds = Parsers.TARGETS.get(target).seeds(directory.resolve("node-1"));
      for (int i = 0; i < seeds.size(); i++) {
        byte[] seed = seeds.get(i);
        Files.write(
            corpus.resolve(target + "-" + i),
            ByteBuffer.allocate(1 + seed.length).put((byte) target).put(seed).array());
      }
    }
    return corpus;
  }

  private List<String> run(List<String> command, int secondsMax)
      throws IOException, InterruptedException {
    Path log = directory.resolve("output.txt");
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      boolean passed = process.waitFor(secondsMax, TimeUnit.SECONDS) && process.exitValue() == 0;
      List<String> output = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
      List<String> end = output.subList(Math.max(0, output.size() - 40), output.size());
      assertThat(passed).as("in %s:%n%s", directory, String.join("\n", end)).isTrue();
      return output;
    } finally {
      process.destroyForcibly();
    }
  }
}
