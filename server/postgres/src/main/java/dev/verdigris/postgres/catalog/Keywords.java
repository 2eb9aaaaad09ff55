package dev.verdigris.postgres.catalog;

import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.FunctionResult;
import dev.verdigris.sqlite.TableFunction;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Implements `pg_get_keywords()`, which lists PostgreSQL's keywords and how reserved each is.
final class Keywords implements TableFunction {
  private static final StaticCatalogData.Relation WORDS =
      StaticCatalogData.INSTANCE.relation("pg_get_keywords");

  private static final Set<String> RESERVED = new HashSet<>();

  static {
    for (@Nullable String[] row : WORDS.rows()) {
      if (!"U".equals(row[1])) { // all other categories are reserved in at least some contexts
        RESERVED.add(String.valueOf(row[0]));
      }
    }
  }

  static boolean isReserved(String word) {
    return RESERVED.contains(word);
  }

  @Override
  public List<String> columns() {
    return WORDS.columns().stream().map(StaticCatalogData.Column::name).toList();
  }

  @Override
  public List<String> parameters() {
    return List.of();
  }

  @Override
  public Rows rows(Arguments arguments) {
    return new Words();
  }

  private static final class Words implements Rows {
    private int row;

    @Override
    public boolean hasRow() {
      return row < WORDS.rows().size();
    }

    @Override
    public void advance() {
      row++;
    }

    @Override
    public void column(int column, FunctionResult result) {
      result.setText(WORDS.rows().get(row)[column]);
    }
  }
}
