package dev.verdigris.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

class SqlArgumentsTest {
  private static final String SQL = "-- all = 1, of it\nSELECT 1";

  @Test
  void treatsSqlStartingWithCommentAsOperand() {
    for (String sql :
        List.of(
            SQL,
            "--all\nSELECT 1",
            "--a=b c\r\nSELECT 1",
            "-- nothing",
            "/* all */ SELECT 1",
            "-")) {
      assertThat(sql(parse("query", sql))).isEqualTo(sql);
      ParseResult result = parse("exec", "--param", "x", sql, "--timeout=3", "-c", "file");
      assertThat(sql(result)).isEqualTo(sql);
      assertThat(result.<Long>matchedOptionValue("--timeout", 0L)).isEqualTo(3);
    }
  }

  @Test
  void keepsOptionValuesWithTheirOptions() {
    ParseResult result =
        parse(
            "query",
            "--param",
            SQL,
            "--param=" + SQL,
            "--param",
            "-1",
            "--columns",
            "SELECT ?, ?, ?");
    assertThat(result.matchedOptionValue("--param", List.<String>of()))
        .containsExactly(SQL, SQL, "-1");
    assertThat(sql(result)).isEqualTo("SELECT ?, ?, ?");
  }

  @Test
  void reportsUnknownOption() {
    for (String option : List.of("--colums", "--colums=a b", "-x", "-1")) {
      assertThatThrownBy(() -> parse("query", option, "SELECT 1"))
          .isInstanceOf(ParameterException.class)
          .hasMessage("Unknown option: '" + option + "'");
    }
  }

  @Test
  void reportsUnknownOptionWithValueInsteadOfUnquotedSql() {
    assertThatThrownBy(() -> parse("query", "--fromat", "csv", "SELECT 1", "--columns"))
        .isInstanceOf(ParameterException.class)
        .hasMessage("Unknown option: '--fromat'");
  }

  @Test
  void rejectsUnquotedSql() {
    assertThatThrownBy(() -> parse("query", "SELECT", "a", "FROM", "b", "--columns"))
        .isInstanceOf(ParameterException.class)
        .hasMessage("The SQL must be one argument, not 4; enclose it in quotes");
  }

  @Test
  void doesNotExpandAtFileInParameter(@TempDir Path directory) throws IOException {
    String param = "@" + Files.writeString(directory.resolve("secret"), "secret");
    assertThat(
            parse("query", "SELECT ?", "--param", param)
                .matchedOptionValue("--param", List.<String>of()))
        .containsExactly(param);
  }

  private static ParseResult parse(String... arguments) {
    return Main.commandLine().parseArgs(arguments).subcommand();
  }

  private static String sql(ParseResult result) {
    PositionalParamSpec sql = result.matchedPositional(0);
    assertThat(sql).isNotNull();
    return sql.getValue();
  }
}
