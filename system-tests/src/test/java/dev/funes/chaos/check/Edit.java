package dev.funes.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.Op;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A change that makes a correct history fail one check with this finding. */
record Edit(String check, String finding, Predicate<Op> removed, List<Op> added) {
  static Edit adding(String check, String finding, Op... added) {
    return replacing(check, finding, _ -> false, added);
  }

  static Edit replacing(String check, String finding, Predicate<Op> removed, Op... added) {
    return new Edit(check, finding, removed, List.of(added));
  }

  void assertDetected(Checks checks, History good) {
    CheckReport report =
        checks.run(
            good.with(
                Stream.concat(good.ops().stream().filter(removed.negate()), added.stream())
                    .toList()));

    assertThat(report.red()).as(report.text()).containsExactly(check);
    assertThat(report.text()).contains(finding);
  }

  @Override
  public String toString() {
    return check + ": " + finding;
  }
}
