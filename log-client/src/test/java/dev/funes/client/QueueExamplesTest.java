package dev.funes.client;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The pages about queues show code that compiles. */
class QueueExamplesTest {
  @Test
  void showsOnlyCodeThatIsCompiled() throws IOException {
    DocumentedCode.assertCompiled("guide/queues.md", QueueExamples.class);
    DocumentedCode.assertCompiled("guide/queue-retries.md", QueueExamples.class);
    DocumentedCode.assertCompiled("guide/queue-delays.md", QueueExamples.class);
  }
}
