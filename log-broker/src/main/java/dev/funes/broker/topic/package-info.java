/** Topic administration. The leader of the metadata Raft group makes all changes. */
@NullMarked
package dev.funes.broker.topic;

import org.jspecify.annotations.NullMarked;
