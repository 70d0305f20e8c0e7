package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;

/** A fault that can be injected into a cluster. */
public interface Fault {

  /** Returns the hyphenated name used in listings and histories. */
  String name();

  /** Returns the faults that it consists of, or itself. */
  default Stream<Fault> parts() {
    return Stream.of(this);
  }

  /** Returns why this cluster or machine does not support the fault; empty if it does. */
  Optional<String> unsupportedReason(ChaosCluster cluster);

  /** Returns whether the target processes may exit. If not, an exit is a violation. */
  default boolean endsProcesses() {
    return true;
  }

  /**
   * Injects the fault, holds it and heals it. The cluster must then recover unaided. All choices
   * use the context's random generator.
   *
   * @throws NoEvidenceException if it did not take effect
   * @throws IOException if it could not be injected or healed
   */
  FaultEvidence inject(FaultContext context) throws IOException;
}
