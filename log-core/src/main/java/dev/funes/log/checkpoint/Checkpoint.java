package dev.funes.log.checkpoint;

import java.nio.file.Path;

/**
 * A complete, durable checkpoint.
 *
 * @param directory holds the manifest, and any other files that the caller added
 */
public record Checkpoint(CheckpointManifest manifest, Path directory) {}
