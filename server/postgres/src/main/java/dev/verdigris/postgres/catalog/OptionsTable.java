package dev.verdigris.postgres.catalog;

import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.FunctionResult;
import dev.verdigris.sqlite.TableFunction;
import java.util.List;

/// Implements `pg_options_to_table` for the option columns of the catalogs. These are all NULL,
/// because no object has options, so the result is empty. Any other argument is rejected.
final class OptionsTable implements TableFunction {
  @Override
  public List<String> columns() {
    return List.of("option_name", "option_value");
  }

  @Override
  public List<String> parameters() {
    return List.of("options");
  }

  @Override
  public Rows rows(Arguments arguments) {
    if (!arguments.isNull(0)) {
      throw new IllegalArgumentException(
          "pg_options_to_table supports only catalog columns; use unnest and split_part instead");
    }
    return new Rows() {
      @Override
      public boolean hasRow() {
        return false;
      }

      @Override
      public void advance() {
        throw new IllegalStateException("there is no row");
      }

      @Override
      public void column(int column, FunctionResult result) {
        throw new IllegalStateException("there is no row");
      }
    };
  }
}
