package dev.verdigris.store;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/// The rows that one transaction of SQLite touches: those of all clients that share it, or of a
/// batch from peers.
///
/// Filled by the writer; whoever takes it from the [Feed] only reads.
public final class WriteSet {
  private final Map<String, TouchedKeys> byTable = new LinkedHashMap<>();
  private boolean schemaToo;
  private long number;
  private volatile boolean undone;

  WriteSet() {}

  /// Keys by the name of their table, as the schema has it.
  public Map<String, TouchedKeys> byTable() {
    return Collections.unmodifiableMap(byTable);
  }

  /// Whether the schema has changed: any table or view may have other columns or rows now.
  public boolean isOfSchema() {
    return schemaToo;
  }

  /// Counts transactions that touch something, from 1.
  public long number() {
    return number;
  }

  /// Whether it was rolled back after all. Known once [Feed#finished] has reached its number.
  public boolean isUndone() {
    return undone;
  }

  boolean isEmpty() {
    return byTable.isEmpty() && !schemaToo;
  }

  TouchedKeys of(String table) {
    return byTable.computeIfAbsent(table, _ -> new TouchedKeys());
  }

  void touchSchema() {
    schemaToo = true;
  }

  void offerAs(long offered) {
    number = offered;
  }

  void undo() {
    undone = true;
  }

  long sizeBytes() {
    long bytes = 0;
    for (TouchedKeys keys : byTable.values()) {
      bytes += keys.sizeBytes();
    }
    return bytes;
  }
}
