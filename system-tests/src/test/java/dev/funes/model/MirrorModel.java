package dev.funes.model;

import dev.funes.client.Admin;
import dev.funes.client.MirrorInfo;
import dev.funes.record.LogRecord;
import java.util.ArrayList;
import java.util.List;

/** The expected state of a mirror. Only its first partition gets records. */
final class MirrorModel {
  enum Phase {
    COPYING,
    FENCED,
    RELEASED
  }

  record Append(long from, List<LogRecord> records, long to) {
    void send(Admin admin, MirrorInfo mirror) {
      admin.mirrors().append(mirror, 0, from, records, to);
    }
  }

  final MirrorInfo info;

  /** The deleted mirror of the same name, or null. */
  final MirrorInfo former;

  final List<Append> appends = new ArrayList<>();
  Phase phase = Phase.COPYING;

  MirrorModel(MirrorInfo info, MirrorInfo former) {
    this.info = info;
    this.former = former;
  }

  long end() {
    return appends.isEmpty() ? info.startOffset(0) : appends.getLast().to();
  }

  List<LogRecord> records() {
    return appends.stream().flatMap(append -> append.records().stream()).toList();
  }
}
