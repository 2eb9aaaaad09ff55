package dev.verdigris.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sql.KeylessInserts.Completed;
import dev.verdigris.sql.KeylessInserts.Target;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Uses the table `guest(id, name, seat)`, for which SQLite would assign the `id`.
class KeylessInsertsTest {
  private static final Target GUEST =
      new Target(List.of("id", "rowid", "_rowid_", "oid"), 0, 3, "key()");

  private static final String UNTOUCHED =
      """
      INSERT INTO guest VALUES (1, 'a', 'b'), ('2', 'a', NULL), (3.0, (SELECT NULL), 'b')
      INSERT INTO guest(name, id) VALUES (NULL, 7) ON CONFLICT DO UPDATE SET name = NULL
      INSERT INTO guest(name, rowid) VALUES (NULL, 7)
      INSERT INTO other(name) VALUES ('INSERT INTO guest(name) VALUES (1)')
      INSERT INTO other SELECT replace(name, 'a', 'b') FROM guest
      """;

  static Stream<String[]> completed() {
    List<String> lines =
        Bytecode.statements("keyless-inserts.txt").stream()
            .filter(line -> !line.isEmpty())
            .toList();
    return IntStream.range(0, lines.size() / 2)
        .mapToObj(pair ->
            new String[] {lines.get(2 * pair), lines.get(2 * pair + 1).substring("=> ".length())});
  }

  static Stream<String> untouched() {
    return UNTOUCHED.lines();
  }

  private static Completed complete(String sql) {
    return KeylessInserts.complete(sql, name -> name.equals("guest") ? GUEST : null);
  }

  @ParameterizedTest
  @MethodSource("completed")
  void addsGeneratorForMissingKeys(String sql, String expected) {
    assertThat(complete(sql).sql()).isEqualTo(expected);
    assertThat(complete(expected).sql()).isSameAs(expected);
  }

  @ParameterizedTest
  @MethodSource("untouched")
  void leavesStatementWithExplicitKeysUnchanged(String sql) {
    assertThat(complete(sql).sql()).isSameAs(sql);
  }

  @ParameterizedTest
  @MethodSource("parameters")
  void reportsKeyParametersWithoutRewriting(String sql, List<Integer> parameters) {
    assertThat(complete(sql)).isEqualTo(new Completed(sql, parameters));
  }

  static Stream<Object[]> parameters() {
    return Stream.of(
        new Object[] {"INSERT INTO guest VALUES (?, ?, ?), (?, ?, ?)", List.of(1, 4)},
        new Object[] {"INSERT INTO guest(name, id) VALUES (:name, :id)", List.of(2)},
        new Object[] {"INSERT INTO guest(name, id) VALUES (?7, ?)", List.of(8)},
        new Object[] {"WITH s AS (SELECT ?) INSERT INTO guest(id) VALUES (?)", List.of(2)});
  }
}
