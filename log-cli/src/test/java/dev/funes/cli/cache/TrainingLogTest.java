package dev.funes.cli.cache;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TrainingLogTest {
  @Test
  void theCauseIsShownAlthoughTheJvmWritesACacheAfterIt() {
    String cause = "Exception in thread \"main\" FunesException: topic small already exists";
    String end = "AOTCache creation is complete: funes-node.aot 134455296 bytes";
    String output =
        cause
            + "\n"
            + "\tat dev.funes.cli.NodeWarmUp.main(NodeWarmUp.java:62)\n".repeat(40)
            + "2027-01-09T02:58:26.864Z INFO  d.f.s.FunesNode: node 3 has shut down\n".repeat(40)
            + "[39.902s][warning][aot] Skipping jdk/Event: JFR event class\n".repeat(200)
            + "[3.100s][warning][cds] Skipping jdk/Event: JFR event class\n".repeat(200)
            + end;

    assertThat(TrainingLog.excerpt(output)).containsExactly(cause, end);
  }

  @Test
  void onlyTheEndOfManyErrorsIsShown() {
    String last = "[2.727s][warning][aot] Failed to write the cache: No space left on device";

    assertThat(TrainingLog.excerpt("an error\n".repeat(1_000) + last)).hasSize(30).endsWith(last);
  }
}
