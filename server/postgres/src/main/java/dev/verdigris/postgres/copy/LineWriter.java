package dev.verdigris.postgres.copy;

import dev.verdigris.postgres.types.ValueWriter;
import dev.verdigris.postgres.wire.MessageWriter;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/// Writes rows in the text or CSV format.
final class LineWriter {
  private static final String NO_SUCH_CHARACTER = "22P05";

  /// The end-of-data marker, which a line must not consist of.
  private static final byte[] END = {'\\', '.'};

  private final CopyOptions options;
  private final List<CopyColumn> columns;
  private final boolean isCsv;
  private final boolean[] forceQuote;
  private final byte[] nullText;

  /// For each ASCII byte, the character to write after the escape character; 0 if the byte needs no
  /// escaping.
  private final byte[] escaped = new byte[0x80];

  /// Escapes each value that [ValueWriter] writes to it.
  private final MessageWriter values = new MessageWriter(new Escaper());

  private MessageWriter target = values;
  private int column;

  LineWriter(CopyOptions options, List<CopyColumn> columns) {
    this.options = options;
    this.columns = columns;
    isCsv = options.format() == CopyOptions.Format.CSV;
    forceQuote = CopyOptions.selected(options.forceQuote(), columns);
    nullText = options.nullText().getBytes(options.encoding());
    if (isCsv) {
      escaped[options.quote()] = (byte) options.quote();
      escaped[options.escape()] = (byte) options.escape();
    } else {
      for (String pair : List.of("\bb", "\ff", "\nn", "\rr", "\tt", "\u000bv", "\\\\")) {
        escaped[pair.charAt(0)] = (byte) pair.charAt(1);
      }
      if (escaped[options.delimiter()] == 0) {
        escaped[options.delimiter()] = (byte) options.delimiter();
      }
    }
  }

  void header(MessageWriter out) {
    target = out;
    for (int i = 0; i < columns.size(); i++) {
      delimit(i);
      byte[] name = encoded(columns.get(i).name().getBytes(StandardCharsets.UTF_8));
      write(name, 0, name.length, false);
    }
    out.int8('\n');
  }

  void row(MessageWriter out, Statement row) throws IOException {
    target = out;
    for (int i = 0; i < columns.size(); i++) {
      delimit(i);
      ValueWriter.writeText(values, row, i, columns.get(i).type(), columns.get(i).zone());
      values.flush();
    }
    out.int8('\n');
  }

  private void delimit(int next) {
    column = next;
    if (next > 0) {
      target.int8(options.delimiter());
    }
  }

  private final class Escaper extends OutputStream {
    @Override
    public void write(int b) {
      throw new UnsupportedOperationException("each value must be written in a single call");
    }

    /// Receives one length-prefixed value.
    @Override
    public void write(byte[] bytes, int from, int size) {
      int length = ByteBuffer.wrap(bytes, from, Integer.BYTES).getInt();
      if (length < 0) {
        target.put(nullText);
      } else if (options.isUtf8()) {
        LineWriter.this.write(bytes, from + Integer.BYTES, length, forceQuote[column]);
      } else {
        int start = from + Integer.BYTES;
        byte[] value = encoded(Arrays.copyOfRange(bytes, start, start + length));
        LineWriter.this.write(value, 0, value.length, forceQuote[column]);
      }
    }
  }

  private byte[] encoded(byte[] utf8) {
    if (options.isUtf8()) {
      return utf8;
    }
    try {
      ByteBuffer encoded =
          options
              .encoding()
              .newEncoder()
              .encode(CharBuffer.wrap(new String(utf8, StandardCharsets.UTF_8)));
      byte[] bytes = new byte[encoded.remaining()];
      encoded.get(bytes);
      return bytes;
    } catch (CharacterCodingException _) {
      throw new CopyException(
          NO_SUCH_CHARACTER,
          "column \""
              + columns.get(column).name()
              + "\" contains a character that has no equivalent in encoding "
              + options.encoding(),
          null);
    }
  }

  private void write(byte[] value, int from, int length, boolean inQuotes) {
    if (!isCsv) {
      writeEscaped(value, from, from + length, '\\');
    } else if (inQuotes || needsQuotes(value, from, from + length)) {
      target.int8(options.quote());
      writeEscaped(value, from, from + length, options.escape());
      target.int8(options.quote());
    } else {
      target.put(MemorySegment.ofArray(value).asSlice(from, length));
    }
  }

  /// Returns whether the unquoted value would be read as NULL, as the end-of-data marker, or as
  /// several values.
  private boolean needsQuotes(byte[] value, int from, int to) {
    if (Arrays.equals(value, from, to, nullText, 0, nullText.length)
        || columns.size() == 1 && Arrays.equals(value, from, to, END, 0, END.length)) {
      return true;
    }
    for (int i = from; i < to; i++) {
      byte b = value[i];
      if (b == options.delimiter() || b == options.quote() || b == '\n' || b == '\r') {
        return true;
      }
    }
    return false;
  }

  private void writeEscaped(byte[] value, int from, int to, char escape) {
    MemorySegment bytes = MemorySegment.ofArray(value);
    int start = from;
    for (int i = from; i < to; i++) {
      if (value[i] >= 0 && escaped[value[i]] != 0) {
        target.put(bytes.asSlice(start, i - start)).int8(escape).int8(escaped[value[i]]);
        start = i + 1;
      }
    }
    target.put(bytes.asSlice(start, to - start));
  }
}
