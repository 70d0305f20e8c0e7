package dev.funes.client;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The page about queues shows code that compiles. */
class QueueExamplesTest {
  @Test
  void showsOnlyCodeThatIsCompiled() throws IOException {
    DocumentedCode.assertCompiled("guide/queues.md", QueueExamples.class);
  }
}
