package dev.verdigris.sql.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sql.postgres.PostgresCommand.Output;
import dev.verdigris.sql.postgres.PostgresCommand.Run;
import dev.verdigris.sql.postgres.PostgresCommand.TypeHint;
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

  private static String shown(TypeHint type) {
    return switch (type) {
      case TypeHint.Named(String name) -> name;
      case TypeHint.Like(String table, String column) -> table + "." + column;
      case TypeHint.ArrayOf(TypeHint element) -> shown(element) + "[]";
      case TypeHint.OfParameter(int number) -> "$" + number;
      case TypeHint.Unknown _ -> "?";
    };
  }

  private static String shown(Output output) {
    return (output.name() == null ? "*" : output.name()) + " " + shown(output.type());
  }

  @ParameterizedTest
  @MethodSource("parameters")
  void aParameterIsWhatStandsBesideIt(Translations each) {
    assertThat(
            run(each.written()).parameters().stream()
                .map(TypesTest::shown)
                .collect(Collectors.joining(", ")))
        .isEqualTo(each.translated());
  }

  @ParameterizedTest
  @MethodSource("columns")
  void resultsHaveTheNamesAndTypesOfPostgres(Translations each) {
    assertThat(
            run(each.written()).outputs().stream()
                .map(TypesTest::shown)
                .collect(Collectors.joining(", ")))
        .isEqualTo(each.translated());
  }
}
