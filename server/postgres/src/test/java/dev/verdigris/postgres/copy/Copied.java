package dev.verdigris.postgres.copy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.types.Value;
import dev.verdigris.postgres.wire.Outgoing;
import dev.verdigris.sqlite.Connection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// `COPY` of a table `t (a int8, b text, c bool)`.
final class Copied {
  static final List<CopyColumn> COLUMNS =
      List.of(
          new CopyColumn("a", PgType.INT8),
          new CopyColumn("b", PgType.TEXT),
          new CopyColumn("c", PgType.BOOL));

  static final int ROW_BYTES_MAX = 1000;

  private Copied() {}

  /// `format=csv; null=NIL`
  static Map<String, String> options(String text) {
    var options = new HashMap<String, String>();
    for (String option : text.split("; ")) {
      if (!option.isEmpty()) {
        int equals = option.indexOf('=');
        options.put(option.substring(0, equals), option.substring(equals + 1));
      }
    }
    return options;
  }

  /// @param pieceBytes how much comes at once
  static List<List<Value>> read(
      String options, List<CopyColumn> columns, byte[] data, int pieceBytes) {
    var rows = new ArrayList<List<Value>>();
    var reader =
        new CopyReader(
            CopyOptions.of(options(options), true), "t", columns, ROW_BYTES_MAX, rows::add);
    for (int from = 0; from < data.length; from += pieceBytes) {
      byte[] piece = new byte[pieceBytes + 2];
      int length = Math.min(pieceBytes, data.length - from);
      System.arraycopy(data, from, piece, 1, length);
      reader.take(piece, 1, length);
    }
    reader.end();
    return rows;
  }

  /// What clients get, one string of its bytes for each message.
  static List<String> written(String options, List<CopyColumn> columns, String query) {
    var sent = new ByteArrayOutputStream();
    var out = new Outgoing(sent);
    var writer = new CopyWriter(CopyOptions.of(options(options), false), columns);
    try (var connection = Connection.openMemory();
        var row = connection.prepare(query)) {
      writer.begin(out);
      while (row.step()) {
        writer.row(out, row);
      }
      writer.end(out);
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    var messages = new ArrayList<String>();
    var in = ByteBuffer.wrap(sent.toByteArray());
    while (in.hasRemaining()) {
      if (in.get() != 'd') {
        throw new AssertionError("no CopyData");
      }
      byte[] message = new byte[in.getInt() - Integer.BYTES];
      in.get(message);
      messages.add(new String(message, ISO_8859_1));
    }
    return messages;
  }
}
