package dev.funes.ci;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs JUnit on {@link Example}, which Surefire ignores because it is a nested class. */
class StartDeadlineTest {
  @TempDir Path directory;

  /** JUnit reads a system property each time, so this class can let the deadline pass. */
  static class Example {
    @BeforeAll
    static void passTheDeadline() {
      System.setProperty(StartDeadline.DEADLINE, Instant.EPOCH.toString());
    }

    @Test
    void startsAfterTheDeadline() {
      assertThat(System.getProperty(StartDeadline.DEADLINE)).startsWith("1970");
    }

    @Nested
    class Inner {
      @Test
      void alsoStartsAfterTheDeadline() {
        assertThat(System.getProperty(StartDeadline.DEADLINE)).startsWith("1970");
      }
    }
  }

  @Test
  void aClassThatHasStartedRunsToItsEnd() throws IOException {
    assertThat(passedTests(Instant.MAX)).isEqualTo(2);
    assertThat(directory.resolve("not-started")).isEmptyFile();
  }

  @Test
  void aLateClassDoesNotStartAndIsListed() throws IOException {
    assertThat(passedTests(Instant.EPOCH)).isZero();
    assertThat(directory.resolve("not-started")).hasContent(Example.class.getName());
  }

  private long passedTests(Instant deadline) throws IOException {
    Path file = Files.createFile(directory.resolve("not-started"));
    var request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(selectClass(Example.class))
            .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
            .configurationParameter(StartDeadline.NOT_STARTED_FILE, file.toString())
            .build();
    var listener = new SummaryGeneratingListener();
    System.setProperty(StartDeadline.DEADLINE, deadline.toString());
    try {
      LauncherFactory.create().execute(request, listener);
    } finally {
      System.clearProperty(StartDeadline.DEADLINE);
    }
    return listener.getSummary().getTestsSucceededCount();
  }
}
