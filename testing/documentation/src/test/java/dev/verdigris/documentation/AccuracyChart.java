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
/// column of bars per product.
final class AccuracyChart {
  private static final String TOTAL = "total";
  private static final String BOLD = " font-weight=\"bold\"";
  private static final String MISSING_COLOR = "#d99a2b";
  private static final String DEAD_COLOR = "#b5402f";

  // All dimensions are in pixels.
  private static final int MARGIN = 20;
  private static final int HEADER_HEIGHT = 96;
  private static final int LABEL_WIDTH = 300;
  private static final int COLUMN_WIDTH = 240;
  private static final int BAR_WIDTH_MAX = 180;
  private static final int BAR_HEIGHT = 16;
  private static final int ROW_HEIGHT = 24;

  private AccuracyChart() {}

  static String render(byte[] json) {
    Map<?, ?> report = object(JsonTree.parse(json));
    List<?> products = array(report.get("products"));
    List<?> rows = array(report.get("results"));
    var svg =
        BenchmarkChart.begin(
            AccuracyChart.class,
            2 * MARGIN + LABEL_WIDTH + products.size() * COLUMN_WIDTH,
            HEADER_HEIGHT + rows.size() * ROW_HEIGHT + MARGIN);
    svg.append(text(MARGIN, 34, " font-size=\"15\"" + BOLD, "Wrong DNS answers under faults"));
    svg.append(
        text(MARGIN, 52, " fill=\"#59636e\"", "instance-seconds per asking host; lower is better"));
    int left = MARGIN + LABEL_WIDTH + COLUMN_WIDTH;
    svg.append(bar(left, 20, BAR_HEIGHT, MISSING_COLOR));
    svg.append(text(left + 22, 33, "", "usable instance missing"));
    svg.append(bar(left, 40, BAR_HEIGHT, DEAD_COLOR));
    svg.append(text(left + 22, 53, "", "dead instance returned"));
    for (int row = 0; row < rows.size(); row++) {
      String name = String.valueOf(object(rows.get(row)).get("name"));
      int y = HEADER_HEIGHT + row * ROW_HEIGHT;
      svg.append(text(MARGIN, y + 13, name.equals(TOTAL) ? BOLD : "", name));
    }
    double scale = BAR_WIDTH_MAX / largest(rows);
    for (int column = 0; column < products.size(); column++) {
      Map<?, ?> product = object(products.get(column));
      if (product.containsKey("failure")) {
        throw new IllegalArgumentException("the run failed: " + product);
      }
      int x = MARGIN + LABEL_WIDTH + column * COLUMN_WIDTH;
      drawColumn(svg, String.valueOf(product.get("name")), rows, x, scale);
    }
    return svg.append("</svg>\n").toString();
  }

  private static void drawColumn(
      StringBuilder svg, String product, List<?> rows, int x, double scale) {
    svg.append(text(x, HEADER_HEIGHT - 10, BOLD, product));
    int y = HEADER_HEIGHT;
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
