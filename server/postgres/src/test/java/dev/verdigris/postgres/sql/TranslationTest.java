package dev.verdigris.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class TranslationTest {
  static List<Translations> translations() {
    return Translations.all();
  }

  @ParameterizedTest
  @MethodSource("translations")
  void translatesPostgresStatementToSqlite(Translations testCase) {
    var command = PostgresSql.read(testCase.written(), Translations.SCHEMA).getFirst();
    assertThat(((Run) command).sql()).isEqualTo(testCase.translated());
  }
}
