package dev.funes.chaos.fault;

/**
 * Proof that a fault took effect, observed from outside the node.
 *
 * @param text such as "120 packets dropped in 900 ms"
 */
public record FaultEvidence(String text) {}
