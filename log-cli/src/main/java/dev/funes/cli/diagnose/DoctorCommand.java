package dev.funes.cli.diagnose;

import picocli.CommandLine.Command;

/** {@code funes doctor}. */
@Command(
    name = "doctor",
    description = "Check fsync latency, clock skew, limits, ports and versions.")
public final class DoctorCommand {}
