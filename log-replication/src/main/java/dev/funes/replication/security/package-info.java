/** The users, access rules, quotas and producer id owners that the metadata Raft group stores. */
@NullMarked
package dev.funes.replication.security;

import org.jspecify.annotations.NullMarked;
