package dev.verdigris.cli.input;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Locates and reads the demo's input. The size is limited because all rows stay in memory for
/// later updates.
public final class Inputs {
  /// Larger inputs are rejected because the demo would take more than a minute.
  public static final int ROWS_MAX = 200_000;

  private static final Path SERVICES = Path.of("/etc/services");
  private static final Path DPKG_STATUS = Path.of("/var/lib/dpkg/status");

  private Inputs() {}

  /// Returns this machine's services database and, if dpkg is installed, its package list.
  ///
  /// @throws InputException if neither exists
  public static List<Table> fromSystemFiles() {
    var tables = new ArrayList<Table>();
    if (Files.isReadable(SERVICES)) {
      tables.add(Services.parse(text(SERVICES), SERVICES.toString()));
    }
    if (Files.isReadable(DPKG_STATUS)) {
      tables.add(Packages.parse(text(DPKG_STATUS), DPKG_STATUS.toString()));
    }
    tables.removeIf(table -> table.rows().isEmpty());
    if (tables.isEmpty()) {
      throw new InputException(
          "this machine has neither "
              + SERVICES
              + " nor "
              + DPKG_STATUS
              + "; specify a CSV or NDJSON file with --input");
    }
    return tables;
  }

  /// Reads CSV with a header or NDJSON. The format is detected from the file extension, or else
  /// from the first character.
  ///
  /// @throws InputException if the file is unreadable, malformed, empty or too large
  public static Table read(Path file) {
    TableText input = TableText.read(file);
    String text = input.text();
    String name = file.getFileName().toString().toLowerCase(Locale.ROOT);
    boolean isJson =
        name.endsWith(".ndjson")
            || name.endsWith(".jsonl")
            || !name.endsWith(".csv") && text.stripLeading().startsWith("{");
    Table table = isJson ? Ndjson.parse(text, file.toString()) : Csv.parse(text, file.toString());
    if (table.rows().isEmpty()) {
      throw new InputException(file + " contains no rows");
    }
    return input.isGuessed() ? table.withSourceNote("read as Windows-1252") : table;
  }

  /// Decodes invalid UTF-8 as U+FFFD, because system files may contain names in older encodings.
  private static String text(Path file) {
    return new String(TableText.bytes(file), StandardCharsets.UTF_8);
  }

  static void checkRowLimit(int rows, String source) {
    if (rows >= ROWS_MAX) {
      throw new InputException(source + " has more than " + ROWS_MAX + " rows; use a smaller file");
    }
  }
}
