/**
 * The types through which the rest of the node uses Raft: the state machine interface, settings,
 * status, submission results and exceptions. They do not mention Apache Ratis, which only the
 * subpackages import. A node that cannot write, or whose Raft group has stopped unexpectedly, must
 * not keep running: every such failure goes to {@link dev.funes.raft.FatalHandler}.
 */
@NullMarked
package dev.funes.raft;

import org.jspecify.annotations.NullMarked;
