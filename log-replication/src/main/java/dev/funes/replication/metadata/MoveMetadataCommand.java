package dev.funes.replication.metadata;

import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.command.MalformedEntryException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The metadata commands that decide the moves of partitions; types 110 to 115. A command that names
 * an attempt is invalid unless that is the move's latest one.
 */
public sealed interface MoveMetadataCommand extends MetadataCommand {
  /** A partition and the Raft group that it is to move to. */
  record Destination(PartitionId partition, RaftGroupId to) {}

  /**
   * Adds all of these moves or none. It skips a partition that is in its target or on its way
   * there.
   *
   * @param bytesPerSecond see {@link dev.funes.cluster.PartitionMove}
   */
  record Start(List<Destination> moves, long bytesPerSecond) implements MoveMetadataCommand {
    public Start {
      moves = List.copyOf(moves);
    }
  }

  /** Cancels the moves of these partitions, or all if none is given, unless they have switched. */
  record Cancel(List<PartitionId> partitions) implements MoveMetadataCommand {
    public Cancel {
      partitions = List.copyOf(partitions);
    }
  }

  /** Replaces an attempt with a later one. */
  record BeginAttempt(PartitionId partition, long attempt, long next)
      implements MoveMetadataCommand {}

  /** Puts the partition into the target, which must have all of it. */
  record Switch(PartitionId partition, long attempt) implements MoveMetadataCommand {}

  /** Ends the attempt of the running move, and puts it behind the others. */
  record Defer(PartitionId partition, long attempt) implements MoveMetadataCommand {}

  /** Removes a move that has switched or was cancelled. */
  record Finish(PartitionId partition, long attempt) implements MoveMetadataCommand {}

  @Override
  default ByteBuffer encode() {
    return MoveWire.encode(this);
  }

  /** Throws {@link MalformedEntryException} unless the bytes are such a command. */
  static MoveMetadataCommand decode(ByteBuffer in) {
    if (MetadataCommand.decode(in) instanceof MoveMetadataCommand command) {
      return command;
    }
    throw new MalformedEntryException("expected a command of a partition move");
  }
}
