package dev.funes.chaos.workload;

import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Measures what a JVM on glibc has allocated with malloc, apart from its JIT compilers. */
final class MallocUsage {
  private static final long UNKNOWN = -1;

  /** The totals that end the output of malloc_info. */
  private static final Pattern TOTALS =
      Pattern.compile(
          """
          <total type="fast" count="\\d+" size="(?<fast>\\d+)"/>
          <total type="rest" count="\\d+" size="(?<rest>\\d+)"/>
          <total type="mmap" count="\\d+" size="(?<mapped>\\d+)"/>
          <system type="current" size="(?<arenas>\\d+)"/>
          """);

  /**
   * The sections of native memory tracking for the JIT compilers. What describes the compiled code
   * grows by 1 MiB a minute for half an hour on a slow machine, and their working memory varies.
   */
  private static final Pattern JIT_SECTION =
      Pattern.compile("(?m)^-\\s+(Code|Compiler|Arena Chunk) \\(.*(\\n +\\(.*)+");

  private static final Pattern ALLOCATED = Pattern.compile("\\((?:malloc|arena)=(\\d+)KB");

  private MallocUsage() {}

  /** Returns -1 unless the process responds, and runs with native memory tracking. */
  static long bytesOf(long pid) {
    long jitKib =
        JIT_SECTION
            .matcher(JvmCommands.run(pid, "VM.native_memory summary"))
            .results()
            .flatMap(section -> ALLOCATED.matcher(section.group()).results())
            .mapToLong(amount -> Long.parseLong(amount.group(1)))
            .sum();
    if (jitKib == 0) {
      return UNKNOWN;
    }
    Matcher totals = TOTALS.matcher(JvmCommands.run(pid, "System.native_heap_info"));
    if (!totals.find()) {
      return UNKNOWN;
    }
    ToLongFunction<String> bytes = name -> Long.parseLong(totals.group(name));
    long free = bytes.applyAsLong("fast") + bytes.applyAsLong("rest");
    return bytes.applyAsLong("arenas") + bytes.applyAsLong("mapped") - free - (jitKib << 10);
  }
}
