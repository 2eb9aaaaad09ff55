package dev.verdigris.reference;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.admin.AdminRequest;
import dev.verdigris.admin.BasicCommand;
import dev.verdigris.reference.GeneratedPage.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Generates `admin.md` from the comments of the server's [requests][AdminRequest].
class AdminPageTest {
  /// A declaration and the comment in front of it, which may be empty.
  private static final String COMMENTED = "(?m)^((?: *///.*\n)*+) *(?:public )?(%s)";

  private static final Pattern BASIC_COMMAND =
      Pattern.compile(COMMENTED.formatted("[A-Z_]+(?=\\(\")"));
  private static final Pattern OTHER_REQUEST =
      Pattern.compile(
          COMMENTED.formatted(
              "record [^{;]*\\simplements (?:AdminCommand|\\w+Request) \\{"
                  + "|static final (?:AdminRequest \\w+|String AWAIT_STOP)"));
  private static final Pattern ENTRY = Pattern.compile("Request (`.*?`): (.+)");

  @Test
  void pageIsCurrent() throws IOException {
    var rows = new ArrayList<Row>();
    for (Path file : serverSources()) {
      String source = Files.readString(file);
      if (file.endsWith("BasicCommand.java")) {
        BASIC_COMMAND.matcher(source).results().map(AdminPageTest::basicRow).forEach(rows::add);
      } else {
        OTHER_REQUEST.matcher(source).results().map(AdminPageTest::rows).forEach(rows::addAll);
      }
    }
    GeneratedPage.assertCurrent("admin.md", rows);
  }

  private static List<Path> serverSources() throws IOException {
    var sources = new ArrayList<Path>();
    try (Stream<Path> modules = Files.list(Path.of(".."))) {
      for (Path module : modules.filter(Files::isDirectory).sorted().toList()) {
        try (Stream<Path> files = Files.walk(module.resolve("src/main/java"))) {
          files.filter(file -> file.toString().endsWith(".java")).sorted().forEach(sources::add);
        }
      }
    }
    return sources;
  }

  private static Row basicRow(MatchResult constant) {
    String reply = paragraphs(constant).getFirst();
    assertThat(reply).as("the comment of %s", constant.group(2)).isNotEmpty();
    return row("`" + BasicCommand.valueOf(constant.group(2)).encode() + "`", reply);
  }

  private static List<Row> rows(MatchResult declaration) {
    List<Row> rows =
        paragraphs(declaration).stream()
            .map(ENTRY::matcher)
            .filter(Matcher::matches)
            .map(entry -> row(entry.group(1), entry.group(2)))
            .toList();
    assertThat(rows)
        .as("the paragraphs \"Request `JSON`: reply\" in the comment of %s", declaration.group(2))
        .isNotEmpty();
    return rows;
  }

  private static Row row(String request, String reply) {
    return Row.of(request.replaceFirst("^\\W+", ""), request, reply);
  }

  private static List<String> paragraphs(MatchResult declaration) {
    String comment = declaration.group(1).replaceAll("(?m)^ */// ?", "");
    return Stream.of(comment.split("\n\n")).map(each -> each.strip().replace('\n', ' ')).toList();
  }
}
