package dev.verdigris.crr.tables;

import dev.verdigris.model.MalformedMessage;
import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.FunctionResult;
import dev.verdigris.sqlite.TableFunction;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/// Keys of rows as a table of SQL, so that one statement does for any number of them.
public final class KeyTable implements TableFunction {
  public static final String NAME = Names.TABLE_PREFIX + "keys";

  /// Columns that a key may have to be shown here.
  public static final int KEY_COLUMNS_MAX = 8;

  private Keys keys = (_, _) -> {};
  private int first;
  private int end;

  /// Shows no rows yet.
  public KeyTable() {}

  /// Where the keys are.
  @FunctionalInterface
  public interface Keys {
    void visit(int row, PackedKey.Visitor visitor) throws MalformedMessage;
  }

  public static String column(int value) {
    return "k" + value;
  }

  /// Chooses the rows that are shown, of one table.
  public void show(Keys of, int from, int to) {
    keys = of;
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
      public void column(int column, FunctionResult result) throws MalformedMessage {
        keys.visit(row, new OneValue(column, result));
      }
    };
  }

  /// Gives one value of a key to SQL.
  record OneValue(int wanted, FunctionResult result) implements PackedKey.Visitor {
    @Override
    public void isNull(int value) {}

    @Override
    public void integer(int value, long number) {
      if (value == wanted) {
        result.setLong(number);
      }
    }

    @Override
    public void real(int value, double number) {
      if (value == wanted) {
        result.setDouble(number);
      }
    }

    @Override
    public void text(int value, byte[] bytes, int from, int length) {
      if (value == wanted) {
        result.setTextUtf8(Arrays.copyOfRange(bytes, from, from + length));
      }
    }

    @Override
    public void blob(int value, byte[] bytes, int from, int length) {
      if (value == wanted) {
        result.setBlob(Arrays.copyOfRange(bytes, from, from + length));
      }
    }
  }
}
