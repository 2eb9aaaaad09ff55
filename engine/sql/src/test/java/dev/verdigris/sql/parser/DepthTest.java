package dev.verdigris.sql.parser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.Rewriter;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.resolver.Resolver;
import dev.verdigris.sqlite.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class DepthTest {
  private static final int STACK_BYTES = 1 << 20;

  /// A nesting pattern: `before` is repeated in front of `1`, and `after` is repeated after it.
  record NestingPattern(String before, String after) {
    String nestedSql(int times) {
      return "SELECT " + before.repeat(times) + "1" + after.repeat(times);
    }
  }

  static List<NestingPattern> nests() {
    return List.of(
        new NestingPattern("(", ")"),
        new NestingPattern("- ", ""),
        new NestingPattern("NOT ", ""),
        new NestingPattern("", " + 1"),
        new NestingPattern("1 + (", ")"),
        new NestingPattern("abs(", ")"),
        new NestingPattern("(SELECT ", ")"),
        new NestingPattern("* FROM (SELECT ", ")"),
        new NestingPattern("CASE 1 WHEN 1 THEN ", " END"),
        new NestingPattern("1 IN (", ")"),
        new NestingPattern("EXISTS (SELECT ", ")"),
        new NestingPattern("", " COLLATE nocase"),
        new NestingPattern("", " IS NULL"),
        new NestingPattern("", " IN (1)"),
        new NestingPattern("* FROM (WITH x AS (SELECT 1) SELECT ", ")"),
        new NestingPattern("CAST(", " AS INT)"),
        new NestingPattern("1 LIKE ", " ESCAPE 1"),
        new NestingPattern("1 BETWEEN 2 AND (", ")"),
        new NestingPattern("1 -> (1, ", ")"),
        new NestingPattern("sum(1) OVER (ORDER BY ", ")"));
  }

  @ParameterizedTest
  @MethodSource("nests")
  void rejectsExcessiveNesting(NestingPattern pattern) {
    for (int times : List.of(Sql.DEPTH_MAX + 1, 20 * Sql.DEPTH_MAX)) {
      var failure =
          catchThrowableOfType(
              MalformedSqlException.class, () -> Sql.parse(pattern.nestedSql(times)));
      assertThat(failure.code()).isEqualTo(MalformedSqlException.Code.TOO_LARGE);
    }
  }

  @ParameterizedTest
  @MethodSource("nests")
  void deepestAcceptedTreeDoesNotOverflowStack(NestingPattern pattern) throws InterruptedException {
    int times = Sql.DEPTH_MAX;
    while (!parses(pattern.nestedSql(times))) {
      times -= 10;
    }
    String sql = pattern.nestedSql(times);
    inSmallStack(() -> {
      Select select = Sql.parseSelect(sql);
      assertThat(new Rewriter().select(select).sql()).isEqualTo(select.sql());
      var nodes = new ArrayList<Node>();
      select.walk(nodes::add);
      assertThat(nodes).hasSizeGreaterThan(1);
      Resolver.resolve(select, (_, _) -> null);
    });
    inStack(
        Sql.STACK_BYTES,
        () -> {
          Select select = Sql.parseSelect(sql);
          assertThat(select.equals(Sql.parseSelect(sql))).isTrue();
          assertThat(select.hashCode()).isEqualTo(Sql.parseSelect(sql).hashCode());
        });
  }

  @Test
  void armsOfCaseDoNotCountAsDepth() {
    int arms = 2 * Sql.DEPTH_MAX;
    String sql = "SELECT CASE 1 " + "WHEN 2 THEN 3 ".repeat(arms) + "END";
    try (Connection sqlite = Connection.openMemory()) {
      sqlite.exec(sql);
    }
    assertThat(Sql.parse(sql).findAll(Expression.When.class)).hasSize(arms);
  }

  private static boolean parses(String sql) {
    try {
      Sql.parse(sql);
      return true;
    } catch (MalformedSqlException e) {
      return false;
    }
  }

  /// Runs `work` with a stack no larger than the JVM's default.
  private static void inSmallStack(Runnable work) throws InterruptedException {
    inStack(STACK_BYTES, work);
  }

  private static void inStack(long bytes, Runnable work) throws InterruptedException {
    var failure = new AtomicReference<@Nullable Throwable>();
    var thread = new Thread(null, work, "stack", bytes);
    thread.setUncaughtExceptionHandler((_, e) -> failure.set(e));
    thread.start();
    thread.join();
    assertThat(Objects.requireNonNullElse(failure.get(), "none")).isEqualTo("none");
  }
}
