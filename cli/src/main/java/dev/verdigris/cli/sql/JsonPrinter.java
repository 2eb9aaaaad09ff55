package dev.verdigris.cli.sql;

import dev.verdigris.json.RealText;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/// Writes each row as a JSON object on its own line. Values are encoded as in the HTTP API: an
/// INTEGER with all its digits, a REAL with a decimal point or an exponent, and a BLOB as an array
/// of bytes.
final class JsonPrinter implements RowPrinter {
  private static final JsonFactory FACTORY = new JsonFactory();

  private final PrintWriter out;
  private final boolean asArray;
  private List<String> names = List.of();
  private boolean hasRows;

  /// @param asArray whether to wrap all rows in one JSON array
  JsonPrinter(PrintWriter out, boolean asArray) {
    this.out = out;
    this.asArray = asArray;
  }

  /// Makes the column names unique, as a JSON object requires. A second `id` becomes `id:1`, as in
  /// an SQLite subquery.
  @Override
  public void columns(List<String> columns) {
    var used = new HashSet<>(columns);
    var seen = new HashSet<String>();
    names = new ArrayList<>();
    for (String column : columns) {
      String name = column;
      for (int i = 1; name.equals(column) && !seen.add(column); i++) {
        name = used.add(column + ":" + i) ? column + ":" + i : column;
      }
      names.add(name);
    }
    if (asArray) {
      out.print("[");
    }
  }

  @Override
  public void row(List<@Nullable Object> values) {
    if (asArray) {
      out.print(hasRows ? ",\n" : "\n");
    }
    hasRows = true;
    var text = new StringWriter();
    try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
      json.writeStartObject();
      for (int i = 0; i < values.size(); i++) {
        json.writeName(names.get(i));
        write(json, values.get(i));
      }
      json.writeEndObject();
    }
    out.append(text.getBuffer());
    if (!asArray) {
      out.print("\n");
    }
  }

  private static void write(JsonGenerator json, @Nullable Object value) {
    switch (value) {
      case null -> json.writeNull();
      case Long integer -> json.writeNumber(integer);
      case Double real when !Double.isFinite(real) -> json.writeNumber(RealText.of(real));
      case Double real -> json.writeNumber(real);
      case byte[] blob -> {
        json.writeStartArray();
        for (byte element : blob) {
          json.writeNumber(element & 0xff);
        }
        json.writeEndArray();
      }
      default -> json.writeString(value.toString());
    }
  }

  @Override
  public void end() {
    if (asArray) {
      out.print(hasRows ? "\n]\n" : "]\n");
    }
  }
}
