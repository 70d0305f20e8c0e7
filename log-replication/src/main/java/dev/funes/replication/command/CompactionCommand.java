package dev.funes.replication.command;

/** A {@link Command} that concerns log compaction. */
public sealed interface CompactionCommand extends Command {
  record DiscardRewrite() implements CompactionCommand {}
}
