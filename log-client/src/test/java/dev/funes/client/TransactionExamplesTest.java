package dev.funes.client;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The page about transactions shows code that compiles. */
class TransactionExamplesTest {
  @Test
  void showsOnlyCodeThatIsCompiled() throws IOException {
    DocumentedCode.assertCompiled("guide/transactions.md", TransactionExamples.class);
  }
}
