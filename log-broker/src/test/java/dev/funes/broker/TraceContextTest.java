package dev.funes.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.record.Header;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TraceContextTest {
  private static final String ID = "6955b9000123456789abcdef01234567";
  private static final String SPAN = "1122334455667788";
  private static final String PARENT = "00-" + ID + "-" + SPAN + "-03";
  private static final String ROOT = "Root=1-6955b900-0123456789abcdef01234567";

  @Test
  void anInvalidParentIsNoContext() {
    assertThat(
            List.of(
                "",
                PARENT.substring(1),
                PARENT + "-00",
                PARENT.toUpperCase(Locale.ROOT),
                "ff" + PARENT.substring(2),
                PARENT.replace(ID, "0".repeat(32)),
                PARENT.replace(SPAN, "0".repeat(16))))
        .allMatch(text -> TraceContext.ofW3c(text, "a=1").isEmpty());
  }

  @Test
  void aLaterVersionKeepsOnlyWhatVersionZeroDefines() {
    assertThat(TraceContext.ofW3c("01" + PARENT.substring(2) + "-more", "a=1, b@c=2"))
        .contains(new TraceContext(ID, SPAN, 1, "a=1, b@c=2"));
  }

  @Test
  void anInvalidStateIsLeftOut() {
    assertThat(
            List.of(
                "a",
                "A=1",
                "a=",
                "a=b=c",
                "a=ü",
                "a=1\n",
                "a=1,".repeat(32) + "b=1",
                ("a=" + "x".repeat(200) + ",").repeat(3)))
        .allSatisfy(state ->
            assertThat(TraceContext.ofW3c(PARENT, state).orElseThrow().w3c())
                .isEqualTo(Map.of("traceparent", PARENT)));
  }

  @Test
  void anXrayHeaderNeedsAParentInAnyOrder() {
    assertThat(TraceContext.ofXray(ROOT + ";Sampled=1")).isEmpty();
    assertThat(TraceContext.ofXray("Parent=" + SPAN + "; Sampled=?;Lineage=a:0;" + ROOT))
        .contains(new TraceContext(ID, SPAN, 0, ""));
  }

  @Test
  void aShortIdIsPadded() {
    assertThat(TraceContext.parseId("ABCDEF0123456789"))
        .contains("0000000000000000abcdef0123456789");
  }

  @Test
  void aContextThatAClientHasReplacedNoLongerCountsAsAdded() {
    List<Header> headers =
        new ArrayList<>(TraceHeaders.with(List.of(), new TraceContext(ID, SPAN, 1, "a=1")));
    assertThat(TraceHeaders.withoutAdded(headers)).isEmpty();

    headers.set(0, new Header("traceparent", PARENT.replace(SPAN, "f".repeat(16)).getBytes(UTF_8)));

    assertThat(TraceHeaders.withoutAdded(headers)).hasSize(3);
  }
}
