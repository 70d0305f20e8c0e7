package dev.funes.ci;

import java.util.List;

/** Test classes of one module that share a JVM. */
record TestBatch(Priority priority, String module, List<TestClass> classes) {
  /** Its classes start processes of their own, and take far longer than those of other modules. */
  static final String SYSTEM_TESTS = "system-tests";

  /** Why a class runs, with the most important reason first. */
  enum Priority {
    /** It checks compatibility or the README, and runs whatever the time. */
    REQUIRED,
    /** A recent commit has changed it. */
    CHANGED,
    /** It takes its turn with the others. */
    ROTATING
  }

  TestBatch {
    classes = List.copyOf(classes);
  }
}
