package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// Checks that the dashboard and the alerts use only documented metrics. `MetricsPageTest`
/// generates that list from a running node.
class MonitoringFilesTest {
  private static final Path DOCS = Path.of("../..", "docs");
  private static final Pattern DOCUMENTED_METRIC =
      Pattern.compile("^\\| `(\\w+)` \\| (\\w+) \\|", Pattern.MULTILINE);

  /// Matches the parts of an expression that are not metric or function names: strings, labels,
  /// ranges and keywords.
  private static final Pattern NON_METRIC_SYNTAX =
      Pattern.compile(
          "\"[^\"]*\"|\\{[^}]*}|\\[[^]]*]"
              + "|\\b(by|on|without|ignoring)\\s*\\([^)]*\\)|\\b(and|or|unless|bool)\\b");

  private static final Pattern NAME = Pattern.compile("\\b[a-zA-Z_]\\w*+(?!\\s*\\()");

  /// Prometheus itself records `up` for each target.
  private final Set<String> series = new TreeSet<>(Set.of("up"));

  MonitoringFilesTest() throws IOException {
    DOCUMENTED_METRIC
        .matcher(Files.readString(DOCS.resolve("reference/metrics.md")))
        .results()
        .forEach(row -> {
          series.add(row.group(1));
          if (row.group(2).equals("histogram") || row.group(2).equals("summary")) {
            List.of("_bucket", "_count", "_sum", "_max")
                .forEach(suffix -> series.add(row.group(1) + suffix));
          }
        });
  }

  @Test
  void dashboardUsesOnlyDocumentedMetrics() throws IOException {
    assertThat(names(expressions("dashboard.json"))).hasSizeGreaterThan(20).isSubsetOf(series);
  }

  @Test
  void alertsUseOnlyDocumentedMetrics() throws IOException {
    List<String> rules =
        Pattern.compile("^ +expr: (.+)$", Pattern.MULTILINE)
            .matcher(Files.readString(DOCS.resolve("monitoring/alerts.yml")))
            .results()
            .map(rule -> rule.group(1))
            .toList();
    assertThat(names(rules)).hasSizeGreaterThan(5).isSubsetOf(series);
  }

  @Test
  void extractsMetricNamesFromExpression() {
    assertThat(names(List.of("sum by (x) (rate(corro_nothing{a=\"b\"}[5m])) > 2 and up")))
        .containsExactly("corro_nothing", "up");
  }

  private static List<String> expressions(String file) throws IOException {
    var found = new ArrayList<String>();
    try (JsonParser json =
        JsonFactory.builder()
            .build()
            .createParser(
                ObjectReadContext.empty(),
                Files.readString(DOCS.resolve("monitoring").resolve(file)))) {
      while (json.nextToken() != null) {
        if (json.currentToken() == JsonToken.VALUE_STRING && "expr".equals(json.currentName())) {
          found.add(json.getString());
        }
      }
    }
    return found;
  }

  private static Set<String> names(List<String> expressions) {
    var names = new TreeSet<String>();
    for (String expression : expressions) {
      NAME.matcher(NON_METRIC_SYNTAX.matcher(expression).replaceAll(" "))
          .results()
          .forEach(name -> names.add(name.group()));
    }
    return names;
  }
}
