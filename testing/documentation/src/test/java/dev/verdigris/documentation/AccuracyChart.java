package dev.verdigris.documentation;

import static dev.verdigris.documentation.BenchmarkChart.array;
import static dev.verdigris.documentation.BenchmarkChart.number;
import static dev.verdigris.documentation.BenchmarkChart.object;
import static dev.verdigris.documentation.BenchmarkChart.text;

import dev.verdigris.jsontree.JsonTree;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Draws a result file of `bench/run accuracy` as an SVG image, with one row per fault and one
/// column of bars per product, below the lines of the file's summary.
final class AccuracyChart {
  private static final String TOTAL = "total";
  private static final String BOLD = " font-weight=\"bold\"";
  private static final String MISSING_COLOR = "#d99a2b";
  private static final String DEAD_COLOR = "#b5402f";

  // All dimensions are in pixels.
  private static final int MARGIN = 20;
  private static final int HEADER_HEIGHT = 96;
  private static final int LABEL_WIDTH_MIN = 300;
  private static final int CHARACTER_WIDTH = 7;
  private static final int LINE_HEIGHT = 20;
  private static final int COLUMN_WIDTH = 240;
  private static final int BAR_WIDTH_MAX = 180;
  private static final int BAR_HEIGHT = 16;
  private static final int ROW_HEIGHT = 24;

  private AccuracyChart() {}

  static String render(byte[] json) {
    Map<?, ?> report = object(JsonTree.parse(json));
    List<?> products = array(report.get("products"));
    List<?> rows = array(report.get("results"));
    List<?> summary = report.get("summary") instanceof List<?> lines ? lines : List.of();
    int top = HEADER_HEIGHT + summary.size() * LINE_HEIGHT + (summary.isEmpty() ? 0 : MARGIN);
    int labelWidth = Math.max(LABEL_WIDTH_MIN, CHARACTER_WIDTH * longestName(rows));
    var svg =
        BenchmarkChart.begin(
            AccuracyChart.class,
            2 * MARGIN + labelWidth + products.size() * COLUMN_WIDTH,
            top + rows.size() * ROW_HEIGHT + MARGIN);
    svg.append(text(MARGIN, 34, " font-size=\"15\"" + BOLD, "Wrong DNS answers under faults"));
    svg.append(
        text(MARGIN, 52, " fill=\"#59636e\"", "instance-seconds per asking host; lower is better"));
    int left = MARGIN + labelWidth + COLUMN_WIDTH;
    svg.append(bar(left, 20, BAR_HEIGHT, MISSING_COLOR));
    svg.append(text(left + 22, 33, "", "usable instance missing"));
    svg.append(bar(left, 40, BAR_HEIGHT, DEAD_COLOR));
    svg.append(text(left + 22, 53, "", "dead instance returned"));
    for (int line = 0; line < summary.size(); line++) {
      int y = HEADER_HEIGHT - 10 + line * LINE_HEIGHT;
      svg.append(text(MARGIN, y, line == 0 ? BOLD : "", String.valueOf(summary.get(line))));
    }
    for (int row = 0; row < rows.size(); row++) {
      String name = String.valueOf(object(rows.get(row)).get("name"));
      int y = top + row * ROW_HEIGHT;
      svg.append(text(MARGIN, y + 13, name.equals(TOTAL) ? BOLD : "", name));
    }
    double scale = BAR_WIDTH_MAX / largest(rows);
    for (int column = 0; column < products.size(); column++) {
      Map<?, ?> product = object(products.get(column));
      if (product.containsKey("failure")) {
        throw new IllegalArgumentException("the run failed: " + product);
      }
      int x = MARGIN + labelWidth + column * COLUMN_WIDTH;
      Object heading = product.get(product.containsKey("label") ? "label" : "name");
      svg.append(text(x, top - 10, BOLD, String.valueOf(heading)));
      drawColumn(svg, String.valueOf(product.get("name")), rows, x, top, scale);
    }
    return svg.append("</svg>\n").toString();
  }

  private static void drawColumn(
      StringBuilder svg, String product, List<?> rows, int x, int top, double scale) {
    int y = top;
    for (Object row : rows) {
      if (object(row).get(product) instanceof Map<?, ?> score) {
        int missing = (int) Math.round(scale * number(score.get("missing")));
        int dead = (int) Math.round(scale * number(score.get("dead")));
        svg.append(bar(x, y, missing, MISSING_COLOR)).append(bar(x + missing, y, dead, DEAD_COLOR));
        String weight = TOTAL.equals(object(row).get("name")) ? BOLD : "";
        String value = String.format(Locale.ROOT, "%.1f", sum(score));
        svg.append(text(x + missing + dead + 6, y + 13, weight, value));
      } else {
        svg.append(text(x + 6, y + 13, " fill=\"#59636e\"", "not applicable"));
      }
      y += ROW_HEIGHT;
    }
  }

  private static int longestName(List<?> rows) {
    return rows.stream()
        .mapToInt(row -> String.valueOf(object(row).get("name")).length())
        .max()
        .orElseThrow();
  }

  private static double largest(List<?> rows) {
    return rows.stream()
        .flatMap(row -> object(row).values().stream())
        .mapToDouble(value -> value instanceof Map<?, ?> score ? sum(score) : 0)
        .max()
        .orElseThrow();
  }

  private static double sum(Map<?, ?> score) {
    return number(score.get("missing")) + number(score.get("dead"));
  }

  private static String bar(int x, int y, int width, String color) {
    return width == 0 ? "" : BenchmarkChart.rectangle(x, y, width, BAR_HEIGHT, color);
  }
}
