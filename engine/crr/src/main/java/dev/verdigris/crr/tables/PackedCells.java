package dev.verdigris.crr.tables;

import dev.verdigris.model.InvariantViolationError;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the clocks of a row's cells, which are stored in the `cells` column of its
/// clock row.
///
/// Only cells that differ from their default are stored, in column order. For one of the table's
/// initial columns, the default is column version 1 with the row's site and version. For a column
/// added later, the default is no clock. NULL means that all cells have their default.
///
/// Each entry starts with a number that holds the column and, in its low two bits, a kind. The kind
/// determines what follows:
///
/// - [#ABSENT]: nothing.
/// - [#SHARED]: the column version.
/// - [#OWN]: the column version, the site ordinal and the version.
/// - [#RUN]: a column count, then the fields of [#OWN] for that many adjacent columns. This keeps
///   whole-row updates small.
///
/// Numbers are little-endian base 128. Equal clocks have identical encodings. The object is
/// mutable; each connection reuses one for all rows.
public final class PackedCells {
  static final int ABSENT = 0;
  static final int SHARED = 1;
  static final int OWN = 2;
  static final int RUN = 3;

  private int columns;
  private int initialColumns;
  private long[] columnVersions = new long[16];
  private long[] sites = new long[16];
  private long[] versions = new long[16];
  private byte[] out = new byte[64];
  private int size;

  /// Creates an instance with no columns.
  public PackedCells() {}

  /// Returns the encoded cells of a newly inserted row, or null if they equal the default.
  static byte @Nullable [] allWrittenOnce(ReplicatedTable table) {
    var cells = new PackedCells();
    cells.reset(table);
    for (int column = 0; column < table.columns().size(); column++) {
      if (table.hasColumn(column)) {
        cells.set(column, 1, 0, 0);
      }
    }
    return cells.pack(0, 0);
  }

  /// Clears the clocks of all columns.
  public void reset(ReplicatedTable table) {
    reset(table.columns().size(), table.initialColumns());
  }

  private void reset(int columnCount, int initialColumnCount) {
    columns = columnCount;
    initialColumns = initialColumnCount;
    if (columns > sites.length) {
      columnVersions = new long[columns];
      sites = new long[columns];
      versions = new long[columns];
    }
    for (int column = 0; column < columns; column++) {
      columnVersions[column] = 0;
    }
  }

  /// Decodes the cells of a clock row.
  ///
  /// @param site the row's site ordinal
  /// @param version the row's version
  public void unpack(ReplicatedTable table, long site, long version, byte @Nullable [] packed) {
    unpack(table.columns().size(), table.initialColumns(), site, version, packed);
  }

  public void unpack(
      int columnCount, int initialColumnCount, long site, long version, byte @Nullable [] packed) {
    reset(columnCount, initialColumnCount);
    for (int column = 0; column < initialColumns; column++) {
      set(column, 1, site, version);
    }
    if (packed == null) {
      return;
    }
    var in = new Varints.Reader(packed);
    while (in.hasMore()) {
      long head = in.next();
      int column = (int) (head >>> 2);
      InvariantViolationError.check(
          column < columns, "a packed cell must refer to an existing column");
      switch ((int) (head & 3)) {
        case ABSENT -> columnVersions[column] = 0;
        case SHARED -> set(column, in.next(), site, version);
        case OWN -> set(column, in.next(), in.next(), in.next());
        case RUN -> setRun(column, (int) in.next(), in.next(), in.next(), in.next());
        default -> throw new InvariantViolationError("a packed cell must have a known kind");
      }
    }
  }

  /// Returns how many times the column was written, or 0 if it has no clock.
  public long columnVersion(int column) {
    return columnVersions[column];
  }

  public boolean isPresent(int column) {
    return columnVersions[column] != 0;
  }

  public long site(int column) {
    return sites[column];
  }

  public long version(int column) {
    return versions[column];
  }

  public void set(int column, long columnVersion, long site, long version) {
    columnVersions[column] = columnVersion;
    sites[column] = site;
    versions[column] = version;
  }

  private void setRun(int first, int count, long columnVersion, long site, long version) {
    InvariantViolationError.check(count <= columns - first, "a run of cells must fit in its table");
    for (int column = first; column < first + count; column++) {
      set(column, columnVersion, site, version);
    }
  }

  public void write(int column, long site, long version) {
    set(column, columnVersions[column] + 1, site, version);
  }

  public int columns() {
    return columns;
  }

  /// Encodes the cells for a row with this site and version. Returns null if all have their
  /// default.
  public byte @Nullable [] pack(long site, long version) {
    size = 0;
    int column = 0;
    while (column < columns) {
      column += putEntry(column, site, version);
    }
    return size == 0 ? null : Arrays.copyOf(out, size);
  }

  /// Appends the entry that starts at `column`, if one is needed.
  ///
  /// @return the number of columns covered
  private int putEntry(int column, long site, long version) {
    long head = (long) column << 2;
    if (!isPresent(column)) {
      if (column < initialColumns) {
        put(head | ABSENT);
      }
      return 1;
    }
    if (sites[column] == site && versions[column] == version) {
      if (column >= initialColumns || columnVersions[column] != 1) {
        put(head | SHARED);
        put(columnVersions[column]);
      }
      return 1;
    }
    int count = runLength(column);
    if (count == 1) {
      put(head | OWN);
    } else {
      put(head | RUN);
      put(count);
    }
    put(columnVersions[column]);
    put(sites[column]);
    put(versions[column]);
    return count;
  }

  /// Returns the number of consecutive columns, starting at `first`, that have the same clock.
  private int runLength(int first) {
    int end = first + 1;
    while (end < columns
        && columnVersions[end] == columnVersions[first]
        && sites[end] == sites[first]
        && versions[end] == versions[first]) {
      end++;
    }
    return end - first;
  }

  private void put(long number) {
    if (out.length - size < Varints.BYTES_MAX) {
      out = Arrays.copyOf(out, out.length * 2);
    }
    size = Varints.put(out, size, number);
  }
}
