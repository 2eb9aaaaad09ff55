package dev.verdigris.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.postgres.sql.command.PostgresCommand.Output;
import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class TypesTest {
  static List<Translations> parameters() {
    return Translations.read("postgres-parameters.txt");
  }

  static List<Translations> columns() {
    return Translations.read("postgres-columns.txt");
  }

  private static Run run(String sql) {
    return (Run) PostgresSql.read(sql, Translations.SCHEMA).getFirst();
  }

  private static String describe(TypeHint type) {
    return switch (type) {
      case TypeHint.Named(String name) -> name;
      case TypeHint.OfColumn(String table, String column) -> table + "." + column;
      case TypeHint.ArrayOf(TypeHint element) -> describe(element) + "[]";
      case TypeHint.OfParameter(int number) -> "$" + number;
      case TypeHint.Unknown _ -> "?";
    };
  }

  private static String describe(Output output) {
    return (output.name() == null ? "*" : output.name()) + " " + describe(output.type());
  }

  @ParameterizedTest
  @MethodSource("parameters")
  void infersParameterTypesFromContext(Translations testCase) {
    assertThat(
            run(testCase.written()).parameters().stream()
                .map(TypesTest::describe)
                .collect(Collectors.joining(", ")))
        .isEqualTo(testCase.translated());
  }

  @ParameterizedTest
  @MethodSource("columns")
  void resultColumnsHavePostgresNamesAndTypes(Translations testCase) {
    assertThat(
            run(testCase.written()).outputs().stream()
                .map(TypesTest::describe)
                .collect(Collectors.joining(", ")))
        .isEqualTo(testCase.translated());
  }
}
