package dev.verdigris.postgres.copy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.types.Value;
import dev.verdigris.postgres.wire.MessageWriter;
import dev.verdigris.sqlite.Connection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Helpers that run `COPY` for a table `t (a int8, b text, c bool)`.
final class CopyFixture {
  static final List<CopyColumn> COLUMNS =
      List.of(
          new CopyColumn("a", PgType.INT8),
          new CopyColumn("b", PgType.TEXT),
          new CopyColumn("c", PgType.BOOL));

  static final int ROW_BYTES_MAX = 1000;

  private CopyFixture() {}

  /// Parses options written as `format=csv; null=NIL`.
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

  /// @param chunkBytes the size of the chunks in which the data is fed to the reader
  static List<List<Value>> read(
      String options, List<CopyColumn> columns, byte[] data, int chunkBytes) {
    var rows = new ArrayList<List<Value>>();
    var reader =
        new CopyReader(
            CopyOptions.of(options(options), true), "t", columns, ROW_BYTES_MAX, rows::add);
    for (int from = 0; from < data.length; from += chunkBytes) {
      byte[] chunk = new byte[chunkBytes + 2];
      int length = Math.min(chunkBytes, data.length - from);
      System.arraycopy(data, from, chunk, 1, length);
      reader.feed(chunk, 1, length);
    }
    reader.end();
    return rows;
  }

  /// Returns the bytes of each CopyData message as one string.
  static List<String> write(String options, List<CopyColumn> columns, String query) {
    var sent = new ByteArrayOutputStream();
    var out = new MessageWriter(sent);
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
        throw new AssertionError("expected a CopyData message");
      }
      byte[] message = new byte[in.getInt() - Integer.BYTES];
      in.get(message);
      messages.add(new String(message, ISO_8859_1));
    }
    return messages;
  }
}
