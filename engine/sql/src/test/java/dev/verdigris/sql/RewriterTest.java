package dev.verdigris.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Expression.Parameter;
import dev.verdigris.sql.parser.Sql;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class RewriterTest {
  static List<String> selects() {
    return Bytecode.statements("selects.txt");
  }

  @ParameterizedTest
  @MethodSource("selects")
  void defaultRewriterCopiesTree(String sql) {
    Select select = Sql.parseSelect(sql);
    assertThat(new Rewriter().select(select)).isEqualTo(select);
  }

  @Test
  void literalsBecomeParametersAndColumnsKeepTheirNames() {
    var literals = new ArrayList<String>();
    var rewriter =
        new Rewriter() {
          @Override
          public Expression expression(Expression expression) {
            if (expression instanceof Literal literal) {
              literals.add(literal.text());
              return new Parameter(literals.size());
            }
            return super.expression(expression);
          }
        };
    Select select =
        Sql.parseSelect(
            "SELECT age+1 FROM users u LEFT JOIN orders o ON total > 5 WHERE name = 'a'");
    assertThat(rewriter.select(select).sql())
        .isEqualTo(
            "SELECT age + ?1 AS \"age+1\""
                + " FROM users AS u LEFT JOIN orders AS o ON total > ?2 WHERE name = ?3");
    assertThat(literals).containsExactly("1", "5", "'a'");
  }

  @Test
  void withMethodsEditQuery() {
    Select select =
        Sql.parseSelect(
            "SELECT a FROM t LEFT JOIN u ON t.id = u.t WHERE a = 1 OR b = 2 ORDER BY a");
    var plain = (Select.Plain) select.core();
    From from = Objects.requireNonNull(plain.from());
    Join join = from.joins().getFirst();
    var hidden =
        new ResultColumn.Single(
            Expression.column(Name.of("t"), Name.of("order")), Name.of("__key 1"));
    Select edited =
        select
            .withCore(
                plain
                    .withColumns(
                        Stream.concat(Stream.of(hidden), plain.columns().stream()).toList())
                    .withFrom(from.withJoins(List.of(join.withKind(Join.Kind.INNER))))
                    .andWhere(
                        new Expression.InList(
                            Expression.column(Name.of("u"), Name.of("id")),
                            false,
                            List.of(new Parameter(1)))))
            .withOrderBy(List.of());
    assertThat(edited.sql())
        .isEqualTo(
            "SELECT t.\"order\" AS \"__key 1\", a FROM t"
                + " JOIN u ON t.id = u.t WHERE (a = 1 OR b = 2) AND u.id IN (?1)");
  }
}
