package dev.verdigris.bench.receiver;

import java.nio.file.Path;
import java.util.List;

/// A product whose cost is measured.
public sealed interface Contender {
  String name();

  /// @param program the command line that runs it
  record Verdigris(String name, List<String> program) implements Contender {}

  /// It runs only the loads of rows, on three nodes.
  record Corrosion(Path executable) implements Contender {
    @Override
    public String name() {
      return "Corrosion";
    }
  }

  /// It runs only the loads of rows without live queries, beside three nodes.
  record Sqlite() implements Contender {
    @Override
    public String name() {
      return "plain SQLite";
    }
  }
}
