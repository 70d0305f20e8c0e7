package dev.funes.broker.queue.engine.machine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.queue.engine.call.ReportCall;
import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.ForwardingReport;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeadLetterLimitTest {
  @ParameterizedTest
  @CsvSource({"KEEP,false,2,2", "TO_EXCHANGE,false,900,2", "TO_EXCHANGE,true,900,900"})
  void onlyDeadLettersThatStayAreLimited(
      DeadLetterPolicy.Action action, boolean keepUnroutable, int withoutProblem, int withProblem) {
    var test =
        new QueueFixture(
            1,
            settings ->
                settings
                    .setLengthMax(0)
                    .setDeadLettersMax(2)
                    .setKeepUnroutable(keepUnroutable)
                    .setDeadLetters(DeadLetterPolicy.newBuilder().setAction(action)));
    test.append(900, null);
    test.run();
    assertThat(test.deadLetters()).hasSize(withoutProblem);

    test.call(new ReportCall(ForwardingReport.newBuilder().setProblem("no exchange").build()));

    assertThat(test.deadLetters()).hasSize(withProblem);
    assertThat(test.deadLetters().getLast().getPosition().getOffset()).isEqualTo(899);
  }
}
