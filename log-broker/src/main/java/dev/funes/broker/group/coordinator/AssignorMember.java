package dev.funes.broker.group.coordinator;

import java.util.Set;

/**
 * A member as an assignor sees it.
 *
 * @param zone empty if unknown
 * @param topicIds the existing topics that it subscribes to
 */
record AssignorMember(String memberId, String zone, Set<Long> topicIds) {}
