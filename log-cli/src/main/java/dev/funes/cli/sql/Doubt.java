package dev.funes.cli.sql;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Terminal;

/**
 * A reason why the result of a query may be wrong.
 *
 * @param remedy how to change the query, beside {@code --lenient}; may be empty
 */
record Doubt(String problem, String remedy) {

  /** Takes the place of a record that shows the problem, or an empty text. */
  CommandFailure failure(String example) {
    String place = example.isEmpty() ? "" : ", such as at " + example;
    return new CommandFailure(
        ExitCode.FAILED,
        Terminal.printable(
            "%s%s; %saccept this with --lenient"
                .formatted(problem, place, remedy.isEmpty() ? "" : remedy + ", or ")));
  }

  String warning() {
    return "warning: " + Terminal.printable(problem + (remedy.isEmpty() ? "" : "; " + remedy));
  }
}
