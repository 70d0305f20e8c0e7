package dev.funes.client;

import java.util.List;

/**
 * A definitions file.
 *
 * @param notes what was left out, and why
 */
public record ExportedDefinitions(String yaml, List<String> notes) {}
