package dev.verdigris.crr.tables;

import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.FunctionResult;
import dev.verdigris.sqlite.TableFunction;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/// A virtual table of row keys, which lets one statement process any number of rows.
public final class KeyTable implements TableFunction {
  public static final String NAME = Names.TABLE_PREFIX + "keys";

  /// The maximum number of key columns that this table can expose.
  public static final int KEY_COLUMNS_MAX = 8;

  private Keys keys = (_, _) -> {};
  private int first;
  private int end;

  /// Creates a table with no rows.
  public KeyTable() {}

  /// A source of keys, addressed by row index.
  @FunctionalInterface
  public interface Keys {
    void visit(int row, PackedKey.Visitor visitor) throws MalformedMessageException;
  }

  public static String column(int value) {
    return "k" + value;
  }

  /// Exposes the keys from `from` (inclusive) to `to` (exclusive), which must belong to one table.
  public void setRows(Keys source, int from, int to) {
    keys = source;
    first = from;
    end = to;
  }

  @Override
  public List<String> columns() {
    return IntStream.range(0, KEY_COLUMNS_MAX).mapToObj(KeyTable::column).toList();
  }

  @Override
  public List<String> parameters() {
    return List.of();
  }

  @Override
  public Rows rows(Arguments arguments) {
    return new Rows() {
      private int row = first;

      @Override
      public boolean hasRow() {
        return row < end;
      }

      @Override
      public void advance() {
        row++;
      }

      @Override
      public void column(int column, FunctionResult result) throws MalformedMessageException {
        keys.visit(row, new ValueExtractor(column, result));
      }
    };
  }

  /// Returns one value of a key as an SQL result.
  record ValueExtractor(int index, FunctionResult result) implements PackedKey.Visitor {
    @Override
    public void isNull(int value) {}

    @Override
    public void integer(int value, long number) {
      if (value == index) {
        result.setLong(number);
      }
    }

    @Override
    public void real(int value, double number) {
      if (value == index) {
        result.setDouble(number);
      }
    }

    @Override
    public void text(int value, byte[] bytes, int from, int length) {
      if (value == index) {
        result.setTextUtf8(Arrays.copyOfRange(bytes, from, from + length));
      }
    }

    @Override
    public void blob(int value, byte[] bytes, int from, int length) {
      if (value == index) {
        result.setBlob(Arrays.copyOfRange(bytes, from, from + length));
      }
    }
  }
}
