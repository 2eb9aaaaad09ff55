package dev.verdigris.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.parser.Sql;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that arbitrary client input is either parsed or rejected with a syntax error.
class ArbitraryInputTest {
  private static final int STACK_BYTES = 1 << 20;
  private static final int LONG_CHARS = 200_000;
  private static final List<String> PIECES =
      List.of(
          "(",
          ")",
          ",",
          ";",
          "'",
          "\"",
          "[",
          "]",
          "*",
          ".",
          "=",
          "::",
          "$1",
          "$$",
          "E'\\",
          "U&'",
          "~",
          "!~*",
          "@>",
          "/*",
          "--",
          "?",
          "1",
          " ANY(",
          " ARRAY[",
          " SELECT ",
          " FROM ",
          " AS ",
          " ON ",
          " LATERAL ",
          " INTERVAL '",
          " DEFAULT ",
          " WITH ORDINALITY ",
          " FETCH ",
          " DISTINCT ON (",
          " COPY ",
          " SET ",
          "e",
          "\u00e9");

  private static @Nullable Throwable failure(String sql) {
    try {
      PostgresSql.read(sql, Translations.SCHEMA);
      return null;
    } catch (MalformedSqlException rejected) {
      assertThat(rejected.offset()).isBetween(0, sql.length());
      return null;
    } catch (Throwable e) {
      return e;
    }
  }

  private static String mutated(String sql, Random random) {
    var text = new StringBuilder(sql);
    for (int i = random.nextInt(4); i >= 0; i--) {
      int at = random.nextInt(text.length() + 1);
      int end = Math.min(text.length(), at + random.nextInt(12));
      switch (random.nextInt(4)) {
        case 0 -> text.setLength(at);
        case 1 -> text.delete(at, end);
        case 2 -> text.insert(at, PIECES.get(random.nextInt(PIECES.size())));
        default -> text.insert(random.nextInt(text.length() + 1), text.substring(at, end));
      }
    }
    return text.toString();
  }

  @Test
  void mutatedStatementsFailOnlyWithSyntaxErrors() {
    List<String> statements = Translations.all().stream().map(Translations::written).toList();
    var failures = new ArrayList<String>();
    for (long seed = 0; seed < 5_000; seed++) {
      var random = new Random(seed);
      String sql = mutated(statements.get(random.nextInt(statements.size())), random);
      Throwable failure = failure(sql);
      if (failure != null) {
        failures.add(
            "seed " + seed + ": " + sql + "\n  " + failure + " at " + failure.getStackTrace()[0]);
      }
    }
    assertThat(failures).isEmpty();
  }

  static List<String> repeated() {
    return List.of(
        "(",
        "((SELECT ",
        "[",
        "a[",
        "ARRAY[",
        "$a$ ",
        "$a$b$c$ ",
        "x::int",
        "::int",
        "E'\\",
        "SELECT DISTINCT ON (1) (",
        "SELECT 1::int::",
        "(SELECT 1) UNION ",
        "SET ",
        "a ~ ",
        "NOT ",
        "LATERAL (",
        "= ANY (",
        "SELECT * FROM unnest(",
        ";",
        "\"",
        "a.b.",
        "INSERT INTO t VALUES (",
        "SELECT x, ",
        "FOR UPDATE ",
        "CAST(",
        "INTERVAL '1' ");
  }

  @ParameterizedTest
  @MethodSource("repeated")
  @Tag("long")
  void longInputIsParsedOrRejectedInTime(String piece) {
    String rest = piece.repeat(LONG_CHARS / piece.length());
    for (String start : List.of("", "SELECT ", "SELECT 1 ")) {
      Assertions.assertTimeout(
          Duration.ofSeconds(30), () -> assertThat(failure(start + rest)).isNull());
    }
  }

  /// A nesting pattern: `before` is repeated in front of `1`, and `after` is repeated after it.
  record Nest(String before, String after) {
    String deep(int times) {
      return "SELECT " + before.repeat(times) + "1" + after.repeat(times);
    }
  }

  static List<Nest> nests() {
    return List.of(
        new Nest("(", ")"),
        new Nest("NOT ", ""),
        new Nest("", " + 1"),
        new Nest("", "::int"),
        new Nest("", "::text"),
        new Nest("ARRAY[", "]"),
        new Nest("ARRAY(SELECT ", ")"),
        new Nest("", " ~ 'x'"),
        new Nest("1 ~ (", ")"),
        new Nest("1 = ANY (ARRAY[", "])"),
        new Nest("(ARRAY[1])[", "]"),
        new Nest("lower(", ")"),
        new Nest("(SELECT ", ")"),
        new Nest("* FROM (SELECT ", ") AS t"),
        new Nest("", " AT TIME ZONE 'UTC'"),
        new Nest("* FROM unnest((SELECT ", "))"),
        new Nest("count((SELECT ", "))"),
        new Nest("DISTINCT ON (1) (SELECT ", ")"),
        new Nest("", " OR 1 ILIKE 'x'"),
        new Nest("coalesce(", ", 2)"),
        new Nest("CASE 1 WHEN 1 THEN ", " END"),
        new Nest("* FROM (SELECT 1) a, LATERAL (SELECT ", ") AS t"));
  }

  @ParameterizedTest
  @MethodSource("nests")
  void deepestAcceptedInputTranslatesOnDefaultStack(Nest nest) throws InterruptedException {
    int times = 0;
    for (int step = Integer.highestOneBit(Sql.DEPTH_MAX); step > 0; step /= 2) {
      times += isMalformed(nest.deep(times + step)) ? 0 : step;
    }
    assertThat(times).isPositive();
    String sql = nest.deep(times);
    var failure = new AtomicReference<@Nullable Throwable>();
    var thread = new Thread(null, () -> failure.set(failure(sql)), "stack", STACK_BYTES);
    thread.start();
    thread.join();
    assertThat(Objects.requireNonNullElse(failure.get(), "none")).isEqualTo("none");
  }

  private static boolean isMalformed(String sql) {
    try {
      PostgresSql.read(sql, Schema.EMPTY);
      return false;
    } catch (MalformedSqlException e) {
      return true;
    } catch (StackOverflowError e) {
      return false;
    }
  }
}
