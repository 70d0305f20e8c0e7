package dev.funes.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.Activities;
import dev.funes.client.Activity;
import dev.funes.proto.v1.GetActivityResponse;
import dev.funes.proto.v1.Rates;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ScreenLayoutTest {
  private final ScreenLayout screen =
      new ScreenLayout(_ -> SparklineSeries.sparkline(List.of(1.0, 2.0), true));
  private final Activity activity = activity();

  @Test
  void fitsEveryWindowAndNeverPrintsAControlCharacter() {
    for (int width : new int[] {1, 2, 19, 40, 80, 200}) {
      for (int height = 1; height <= 45; height += height < 20 ? 1 : 5) {
        List<ScreenLayout.Line> frame = screen.frame(activity, "STALE: \u001b[2J", width, height);
        assertThat(frame).hasSize(height);
        for (ScreenLayout.Line line : frame) {
          assertThat(TerminalCells.width(line.text())).isLessThanOrEqualTo(width);
          assertThat(line.text()).doesNotContainPattern("[\\p{Cc}\\p{Cf}]");
        }
        assertThat(frame.getFirst().style()).isEqualTo(ScreenLayout.Style.WARNING);
      }
    }
    assertThat(String.join("", ScreenLayout.snapshot(activity)))
        .contains("?[2J??", "topic-0")
        .doesNotContainPattern("[\\p{Cc}\\p{Cf}]");
  }

  @Test
  void showsTheBusiestTopicsAndSortsOnRequest() {
    assertThat(text())
        .containsSubsequence("topic-29", "topic-28", "more", "GROUP")
        .doesNotContain("topic-0");

    IntStream.range(0, 4).forEach(_ -> screen.nextTopicOrder());

    assertThat(text()).containsSubsequence("topic-0", "topic-1", "topics by name");
  }

  @Test
  void unknownFiguresAreDashes() {
    assertThat(text())
        .contains("nodes up: 1 of 2")
        .containsPattern("(?m)^2 +DOWN( +-)+ ")
        .containsPattern("(?m)^lost +empty +- +- ");
  }

  @Test
  void aSparklineSeparatesZeroFromLittleAndFromUnknown() {
    assertThat(SparklineSeries.sparkline(List.of(0.0, 1.0, Double.NaN, 1_000.0), true))
        .hasSize(SparklineSeries.LENGTH)
        .endsWith(" ▁▂ █");
  }

  @Test
  void anUnchangedFrameWritesNothing() {
    StringWriter written = new StringWriter();
    try (ScreenPainter painter = new ScreenPainter(new PrintWriter(written))) {
      painter.paint(screen.frame(activity, "", 80, 24), 80);
      String first = written.toString();
      painter.paint(screen.frame(activity, "", 80, 24), 80);
      assertThat(written.toString()).contains("topic-29").isEqualTo(first);
    }
    assertThat(written.toString()).endsWith("\u001b[?25h\u001b[?1049l");
  }

  private String text() {
    return screen.frame(activity, "", 80, 24).stream()
        .map(ScreenLayout.Line::text)
        .collect(Collectors.joining("\n"));
  }

  private static Activity activity() {
    GetActivityResponse.Builder response =
        GetActivityResponse.newBuilder().setRates(Rates.getDefaultInstance());
    response.addNodesBuilder().setNodeId(1).setReachable(true);
    response.addNodesBuilder().setNodeId(2);
    for (int i = 0; i < 30; i++) {
      response.addTopicsBuilder().setTopic("topic-" + i).getRatesBuilder().setProducedRecords(i);
    }
    response.addGroupsBuilder().setGroup("lost").addTopicsBuilder().setTopic("topic-0");
    response
        .addGroupsBuilder()
        .setGroup(
            "\u001b[2J" + Character.toString(0x9b) + Character.toString(0x202e) + "請求".repeat(60));
    return Activities.of(response.build());
  }
}
