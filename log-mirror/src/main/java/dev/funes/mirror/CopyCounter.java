package dev.funes.mirror;

/** Is told what each append has copied. */
public interface CopyCounter {
  /** Adds records, and the size of their batches as they are stored. */
  void add(long records, long bytes);
}
