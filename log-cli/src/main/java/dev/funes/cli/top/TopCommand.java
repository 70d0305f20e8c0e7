package dev.funes.cli.top;

import picocli.CommandLine.Command;

/** {@code funes top}. */
@Command(name = "top", description = "Show the rates and the lag of the cluster, live.")
public final class TopCommand {}
