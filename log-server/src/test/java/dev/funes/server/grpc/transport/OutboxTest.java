package dev.funes.server.grpc.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutboxTest {
  private final List<String> sent = new ArrayList<>();

  /** Who sends has more to do: the bytes of a request count as under way until it is answered. */
  @Test
  void aCallThatHasEndedIsNoTroubleForWhoAnswersIt() {
    SerialResponder<String> outbox =
        new SerialResponder<>(
            new StreamObserver<>() {
              @Override
              public void onNext(String answer) {
                sent.add(answer);
                throw new IllegalStateException("call is closed");
              }

              @Override
              public void onError(Throwable failure) {}

              @Override
              public void onCompleted() {
                sent.add("end");
              }
            },
            Runnable::run);

    outbox.send("a");
    outbox.send("b");
    outbox.complete();

    assertThat(sent).containsExactly("a", "b", "end");
  }
}
