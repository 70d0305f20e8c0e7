package dev.funes.cli.replay;

import dev.funes.cli.common.Hints;
import dev.funes.client.Cut;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/** Builds the command line that resumes a replay. */
record ResumeCommandLine(CommandSpec spec) {
  /** Returns the original command with {@code --from} set to the cut. */
  String from(Cut cut) {
    List<String> words = new ArrayList<>(List.of("funes"));
    Iterator<String> typed = spec.root().commandLine().getParseResult().originalArgs().iterator();
    while (typed.hasNext()) {
      String word = typed.next();
      if (word.equals("--from")) {
        typed.next();
      } else if (!word.startsWith("--from=")) {
        words.add(Hints.quoted(word));
      }
    }
    words.add("--from");
    words.add(RangeBound.print(cut));
    return String.join(" ", words);
  }
}
