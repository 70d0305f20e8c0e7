package dev.funes.cli.top;

import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.InterruptHandler;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jline.terminal.Attributes;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.NonBlockingReader;

/** Reads keys and redraws the screen until the user quits. */
final class LiveView {
  private static final int KEY_WAIT_MILLIS = 200;
  private static final int CTRL_C = 3;
  private static final int CTRL_D = 4;

  private final ActivityPoller feed;
  private final boolean unicode =
      StandardCharsets.UTF_8.name().equals(System.getProperty("native.encoding"));
  private final Set<SparklineSeries> shown = new HashSet<>();
  private final ScreenLayout screen = new ScreenLayout(this::sparkline);

  private LiveView(ActivityPoller feed) {
    this.feed = feed;
  }

  /** Returns the exit code. The terminal is restored also if a signal ends the process. */
  static int run(ActivityPoller feed, PrintWriter out) throws IOException {
    try (InterruptHandler interruption = InterruptHandler.listen(() -> {});
        Terminal terminal =
            TerminalBuilder.builder()
                .system(true)
                .provider("ffm")
                .nativeSignals(false)
                .graphemeCluster(false)
                .dumb(false)
                .build();
        ScreenPainter painter = new ScreenPainter(out)) {
      terminal.enterRawMode(); // Closing the terminal restores its attributes.
      Attributes attributes = terminal.getAttributes();
      attributes.setLocalFlag(Attributes.LocalFlag.ISIG, false); // Ctrl-Z would leave it raw.
      terminal.setAttributes(attributes);
      try {
        return new LiveView(feed).loop(terminal, painter, interruption);
      } catch (IOException | IllegalStateException e) {
        if (interruption.isRequested()) {
          return InterruptHandler.EXIT_CODE; // JLine's own shutdown hook has closed the terminal.
        }
        throw e;
      }
    }
  }

  private int loop(Terminal terminal, ScreenPainter painter, InterruptHandler interruption)
      throws IOException {
    while (!interruption.isRequested() && paint(terminal.getSize(), painter)) {
      switch (terminal.reader().read(KEY_WAIT_MILLIS)) {
        case 'q', 'Q', CTRL_D, NonBlockingReader.EOF -> {
          return ExitCode.OK;
        }
        case CTRL_C -> {
          return InterruptHandler.EXIT_CODE;
        }
        case 't' -> screen.nextTopicOrder();
        case 'g' -> screen.nextGroupOrder();
        default -> {}
      }
    }
    return interruption.isRequested() ? InterruptHandler.EXIT_CODE : ExitCode.OK;
  }

  private boolean paint(Size size, ScreenPainter painter) {
    // A serial line or a new pseudo-terminal reports no size.
    int width = size.getColumns() > 0 ? size.getColumns() : 80;
    int height = size.getRows() > 0 ? size.getRows() : 24;
    shown.clear();
    List<ScreenLayout.Line> frame = screen.frame(feed.latest(), feed.staleness(), width, height);
    feed.want(Set.copyOf(shown));
    return painter.paint(frame, width);
  }

  private String sparkline(SparklineSeries trend) {
    shown.add(trend);
    return SparklineSeries.sparkline(feed.values(trend), unicode);
  }
}
