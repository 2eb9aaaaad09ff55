package dev.verdigris.postgres.functions;

import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.FunctionResult;
import dev.verdigris.sqlite.TableFunction;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The table function `pg_rows(a, b)`, which unnests arrays side by side and returns as many rows
/// as the longest array has elements. `pg_0` is the element of the first array, and `pg_n` is the
/// 1-based row number.
///
/// The column names are deliberately unusual, because they are in scope throughout the query.
final class Rows implements TableFunction {
  /// The maximum number of arrays per call.
  static final int ARRAYS_MAX = 32;

  private static final List<String> COLUMNS =
      IntStream.rangeClosed(0, ARRAYS_MAX)
          .mapToObj(i -> i == ARRAYS_MAX ? "pg_n" : "pg_" + i)
          .toList();
  private static final List<String> PARAMETERS =
      IntStream.range(0, ARRAYS_MAX).mapToObj(i -> "pg_array_" + i).toList();

  private final FunctionMemory memory;

  Rows(FunctionMemory memory) {
    this.memory = memory;
  }

  @Override
  public List<String> columns() {
    return COLUMNS;
  }

  @Override
  public List<String> parameters() {
    return PARAMETERS;
  }

  @Override
  public TableFunction.Rows rows(Arguments arguments) {
    // A scan is not notified when it ends, so the arrays are only checked against the budget.
    memory.release(memory.reserveForCall("unnest", arguments));
    var arrays = new ArrayList<List<@Nullable Object>>();
    int longest = 0;
    for (int i = 0; i < arguments.count(); i++) {
      List<@Nullable Object> array = arguments.isNull(i) ? List.of() : Json.array(arguments, i);
      longest = Math.max(longest, array.size());
      arrays.add(array);
    }
    return new Scan(arrays, longest);
  }

  private static final class Scan implements TableFunction.Rows {
    private final List<List<@Nullable Object>> arrays;
    private final int count;
    private int row;

    Scan(List<List<@Nullable Object>> arrays, int count) {
      this.arrays = arrays;
      this.count = count;
    }

    @Override
    public boolean hasRow() {
      return row < count;
    }

    @Override
    public void advance() {
      row++;
    }

    @Override
    public void column(int column, FunctionResult result) {
      if (column == ARRAYS_MAX) {
        result.setLong(row + 1);
      } else if (column < arrays.size() && row < arrays.get(column).size()) {
        Json.put(arrays.get(column).get(row), result);
      }
    }
  }
}
