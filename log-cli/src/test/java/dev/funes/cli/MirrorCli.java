package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.MirrorInfo;
import java.util.stream.Stream;

/** Runs {@code funes mirror} against one source. */
record MirrorCli(Cli cli, MirrorSide source) {
  Cli.Result copy(String topics, String... options) {
    return run(
        "run",
        topics,
        Stream.concat(Stream.of("--once"), Stream.of(options)).toArray(String[]::new));
  }

  Cli.Result run(String command, String topics, String... options) {
    return cli.run(
        Stream.concat(
                Stream.of("mirror", command, "--from-kafka", source.address(), "--topics", topics),
                Stream.of(options))
            .toArray(String[]::new));
  }

  /** Does not wait for a copier. */
  Cli.Result verify(String topics, String... options) {
    return run(
        "verify",
        topics,
        Stream.concat(Stream.of("--wait=0s"), Stream.of(options)).toArray(String[]::new));
  }

  Cli.Result promote(String topics, String... options) {
    return run("promote", topics, options);
  }

  /** Checks that both verify and promote fail with this message. */
  void assertRejected(String topics, String message, String... options) {
    assertFailure(verify(topics, options), message);
    assertFailure(promote(topics, options), message);
  }

  static void assertFailure(Cli.Result result, String message) {
    assertThat(result.err() + result.text()).contains(message);
    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
  }

  static MirrorInfo info(Admin admin, String topic) {
    return admin.mirrors().list().stream()
        .filter(each -> each.topic().equals(topic))
        .findAny()
        .orElseThrow();
  }
}
