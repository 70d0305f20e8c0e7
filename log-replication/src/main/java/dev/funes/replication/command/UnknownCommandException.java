package dev.funes.replication.command;

import dev.funes.group.UnknownLayoutException;

/**
 * Thrown for an entry that a newer version wrote. The node must stop: if it skipped the entry, it
 * would diverge from the replicas that apply it.
 */
public final class UnknownCommandException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /**
   * Describes an unsupported value.
   *
   * @param what the field, such as "entry version"
   * @param found the unsupported value
   * @param known the supported values
   */
  public UnknownCommandException(String what, long found, String known) {
    super(
        "found %s %d, but this version of Funes reads %s: upgrade the node"
            .formatted(what, found, known));
  }

  UnknownCommandException(UnknownLayoutException cause) {
    super(cause.getMessage(), cause);
  }
}
