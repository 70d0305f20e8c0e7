package dev.funes.state;

/** A consumer group's committed offset for one partition. */
public record GroupOffset(long topicId, int partition, CommittedOffset offset) {}
