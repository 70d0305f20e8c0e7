package dev.funes.cli.diagnose;

import picocli.CommandLine.Command;

/** {@code funes explain}. */
@Command(
    name = "explain",
    description = "Explain why a group, topic or node lags or is unavailable.")
public final class ExplainCommand {}
