package dev.verdigris.bench.engine;

/// Selects the rows of a loaded table that a statement affects.
enum RowSelection {
  /// Every nth row. Most pages are modified, and plain SQLite must scan every row.
  SPREAD("", "spread over the table", 4),
  /// A contiguous key range. This modifies the fewest pages and is the cheapest case for plain
  /// SQLite, so the overhead of a trigger alone uses more than half of the allowed cost.
  RANGE("-range", "contiguous", 6);

  final String suffix;
  final String description;

  /// The maximum acceptable ratio of replicated to plain cost.
  final double ratioMax;

  RowSelection(String suffix, String description, double ratioMax) {
    this.ratioMax = ratioMax;
    this.suffix = suffix;
    this.description = description;
  }

  /// Returns an SQL condition that matches about `wanted` of the keys from 1 to `loaded`.
  String condition(int loaded, int wanted) {
    return switch (this) {
      case SPREAD -> "id % " + Math.max(1, loaded / wanted) + " = 0";
      case RANGE -> "id <= " + wanted;
    };
  }
}
