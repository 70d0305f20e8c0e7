package dev.funes.cli.offline;

import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.OutputFormat;
import dev.funes.cli.common.StandardStreams;
import dev.funes.cli.format.ByteSink;
import dev.funes.cli.format.RecordFormat;
import dev.funes.cli.format.TimeFormat;
import dev.funes.log.SegmentDump;
import dev.funes.log.SegmentDump.Finding;
import dev.funes.record.Filler;
import dev.funes.record.LogRecord;
import dev.funes.record.Marker;
import dev.funes.record.RecordBatch;
import dev.funes.replication.apply.OfflineCheckpoint;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code funes dump}. */
@Command(
    name = "dump",
    description = {
      "Print the record batches or records in segment files.",
      "The command reads the files directly, whether or not the node is running. It"
          + " exits with code 1 if it finds corruption.",
      "Batches written after the node's latest checkpoint are marked, because they may"
          + " not be committed.",
      "Fillers, which cover offsets that compaction has removed, and the markers that end"
          + " transactions are listed as batches. --records omits them, but includes the"
          + " records of aborted transactions."
    },
    footer = {
      "%nExamples:",
      "  funes dump 00000000000000000000.log",
      "  funes dump /var/lib/funes/node-1 -f json | jq .codec",
      "  funes dump 00000000000000000000.log --records -f json"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class DumpCommand implements Callable<Integer> {
  private static final int RECORDS_BYTES_MAX = 256 << 20;

  private final StandardStreams streams;

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "FILE|DIR",
      description = "A segment file, or a directory to search recursively.")
  private Path path;

  @Option(names = "--records", description = "Print one line per record instead of one per batch.")
  private boolean records;

  @Mixin private FormatOption format;

  private long corrupt;
  private boolean afterCheckpoint;

  public DumpCommand(StandardStreams streams) {
    this.streams = streams;
  }

  @Override
  public Integer call() throws IOException {
    PartitionDirectories.requireExists(path);
    List<Path> places = Files.isDirectory(path) ? PartitionDirectories.below(path) : List.of(path);
    for (Path place : places) {
      dump(place);
    }
    return corrupt == 0 ? ExitCode.OK : ExitCode.FAILED;
  }

  private void dump(Path place) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    if (format.value() == OutputFormat.TABLE && !records) {
      out.println(place);
      out.println(
          "      OFFSETS             RECORDS  POSITION     BYTES  CODEC   EPOCH  PRODUCER"
              + "            MAX TIMESTAMP");
    }
    ByteSink sink = new ByteSink(streams.out());
    RecordFormat recordFormat =
        RecordFormat.parse(format.value() == OutputFormat.JSON ? "json" : "%p %o %T %k %v\\n");
    afterCheckpoint = false;
    Path folder = Files.isDirectory(place) ? place : place.resolveSibling("");
    SegmentDump.walk(
        place,
        OfflineCheckpoint.of(folder),
        finding -> {
          try {
            print(finding, out, recordFormat, sink);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    out.flush();
    sink.flush();
  }

  private void print(Finding finding, PrintWriter out, RecordFormat recordFormat, ByteSink sink)
      throws IOException {
    switch (finding) {
      case Finding.Intact intact -> {
        RecordBatch batch = RecordBatch.at(intact.batch(), intact.batch().position());
        if (records) {
          printRecords(intact, batch, recordFormat, sink);
        } else {
          printCheckpoint(intact, out);
          printBatch(intact, batch, out);
        }
      }
      case Finding.Corrupt corruption -> {
        corrupt++;
        sink.flush(); // Both write to one stream.
        printRest(corruption.file(), corruption.position(), "damaged", corruption.problem(), out);
        out.flush();
      }
      case Finding.Unused unused -> {
        if (!records) {
          printRest(
              unused.file(), unused.position(), "unused", unused.bytes() + " bytes free", out);
        }
      }
    }
  }

  private static void printRecords(
      Finding.Intact intact, RecordBatch batch, RecordFormat recordFormat, ByteSink sink)
      throws IOException {
    if (batch.isControl()) {
      return;
    }
    PartitionDirectoryName folder = PartitionDirectoryName.of(intact.file());
    for (LogRecord record : batch.records(RECORDS_BYTES_MAX)) {
      recordFormat.write(folder.topic(), folder.partition(), record, sink);
    }
  }

  private void printCheckpoint(Finding.Intact intact, PrintWriter out) {
    if (format.value() == OutputFormat.TABLE && !intact.inCheckpoint() && !afterCheckpoint) {
      afterCheckpoint = true;
      out.println("  after the latest checkpoint:");
    }
  }

  private void printBatch(Finding.Intact intact, RecordBatch batch, PrintWriter out) {
    switch (format.value()) {
      case JSON ->
          JsonOut.print(
              out,
              json -> {
                json.writeStringField("file", intact.file().toString());
                json.writeNumberField("position", intact.position());
                json.writeNumberField("baseOffset", batch.baseOffset());
                json.writeNumberField("lastOffset", batch.lastOffset());
                json.writeNumberField("records", batch.recordCount());
                json.writeNumberField("bytes", batch.sizeBytes());
                json.writeStringField("codec", batch.compression().lowerCaseName());
                json.writeNumberField("leaderEpoch", batch.leaderEpoch());
                json.writeNumberField("producerId", batch.producerId());
                json.writeNumberField("producerEpoch", batch.producerEpoch());
                json.writeNumberField("baseSequence", batch.baseSequence());
                json.writeNumberField("maxTimestamp", batch.maxTimestamp());
                json.writeBooleanField("inCheckpoint", intact.inCheckpoint());
                json.writeStringField("kind", kind(batch));
                json.writeBooleanField("transactional", batch.isTransactional());
                json.writeNumberField("generation", intact.generation());
              });
      case TABLE ->
          out.println(
              "%10d - %-10d %7d %9d %9d  %-6s %6d  %-18s  %s%s"
                  .formatted(
                      batch.baseOffset(),
                      batch.lastOffset(),
                      batch.recordCount(),
                      intact.position(),
                      batch.sizeBytes(),
                      batch.compression().lowerCaseName(),
                      batch.leaderEpoch(),
                      batch.producerId() < 0
                          ? "-"
                          : batch.isControl()
                              ? batch.producerId() + "/" + batch.producerEpoch()
                              : "%d/%d #%d"
                                  .formatted(
                                      batch.producerId(),
                                      batch.producerEpoch(),
                                      batch.baseSequence()),
                      Filler.is(batch) ? "-" : TimeFormat.printTimestamp(batch.maxTimestamp()),
                      notes(intact, batch)));
    }
  }

  private static String kind(RecordBatch batch) {
    if (batch.isControl()) {
      return Marker.commits(batch) ? "commit" : "abort";
    }
    return Filler.is(batch) ? "filler" : "data";
  }

  private static String notes(Finding.Intact intact, RecordBatch batch) {
    List<String> notes = new ArrayList<>();
    if (batch.isControl()) {
      notes.add(kind(batch) + " marker");
    } else if (Filler.is(batch)) {
      notes.add(kind(batch));
    } else if (batch.isTransactional()) {
      notes.add("transactional");
    }
    if (intact.generation() != 0) {
      notes.add("generation " + intact.generation());
    }
    return notes.isEmpty() ? "" : "  (" + String.join(", ", notes) + ")";
  }

  private void printRest(Path file, long position, String what, String words, PrintWriter out) {
    switch (format.value()) {
      case JSON ->
          JsonOut.print(
              out,
              json -> {
                json.writeStringField("file", file.toString());
                json.writeNumberField("position", position);
                json.writeStringField(what, words);
              });
      case TABLE ->
          out.println(
              "  %s at byte %d of %s: %s".formatted(what, position, file.getFileName(), words));
    }
  }
}
