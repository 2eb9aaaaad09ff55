package dev.verdigris.cli.demo;

import dev.verdigris.admin.DigestReply;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// The results of the demo.
///
/// @param sources the origins of the rows
/// @param loaded the initial load on the first node
/// @param changed the concurrent changes on all nodes
/// @param busy the latencies during the load and the changes
/// @param idle the latencies on the idle cluster
/// @param live the live query on the last node
/// @param nodes the results per node, in order
record Report(
    List<String> sources,
    WriteStats loaded,
    WriteStats changed,
    Latencies busy,
    Latencies idle,
    Live live,
    Outage outage,
    List<PerNode> nodes,
    Duration elapsed) {
  /// @param result the final result of the live query
  /// @param isCorrect whether running the query again gave the same result
  record Live(long changes, String result, boolean isCorrect) {}

  record PerNode(String name, Traffic traffic, DigestReply digest) {}

  boolean hasConverged() {
    return nodes.stream().map(PerNode::digest).distinct().count() == 1 && live.isCorrect();
  }

  void print(PrintWriter out) {
    WriteStats missed = outage.missed();
    out.println();
    line(out, "rows", count(loaded.rows()) + " from " + String.join(" and ", sources));
    line(out, "loading, one node", work(loaded));
    line(out, "changing, all nodes", work(changed));
    out.println();
    out.printf(
        Locale.ROOT,
        "  %-22s%10s%10s%10s%10s%n",
        "commit to visible",
        "p50",
        "p99",
        "max",
        "samples");
    latencies(out, "while busy", busy);
    latencies(out, "when idle", idle);
    line(
        out,
        "",
        "(measured from the writer's response; polled every " + millis(idle.resolution()) + ")");
    out.println();
    line(
        out,
        "live on " + nodes.getLast().name(),
        count(live.changes())
            + " changes, then "
            + live.result()
            + (live.isCorrect() ? "" : ", which is wrong"));
    out.println();
    line(
        out,
        outage.node() + " killed",
        "missed "
            + count(outage.versions())
            + " versions: "
            + work(missed)
            + ", "
            + count(Workload.LARGE_TRANSACTION_ROWS)
            + " of them in one transaction");
    line(
        out,
        "caught up",
        String.format(
            Locale.ROOT,
            "%.2f s after it was ready; startup took %.2f s",
            seconds(outage.catchUp()),
            seconds(outage.start())));
    out.println();
    out.printf(
        Locale.ROOT,
        "  %-22s%10s%12s%10s  %s%n",
        "",
        "relayed",
        "duplicates",
        "rows",
        "digest of rows and of clocks");
    for (PerNode node : nodes) {
      out.printf(
          Locale.ROOT,
          "  %-22s%,10d%,12d%,10d  %s %s%n",
          node.name(),
          node.traffic().relayed(),
          node.traffic().duplicates(),
          node.digest().rowCount(),
          node.digest().rows(),
          node.digest().clocks());
    }
    out.println();
    out.printf(
        Locale.ROOT,
        "%s Total time: %.1f s.%n",
        hasConverged() ? "All nodes converged." : "The nodes differ: this is a bug in verdigris.",
        seconds(elapsed));
    out.flush();
  }

  private static void latencies(PrintWriter out, String label, Latencies samples) {
    out.printf(
        Locale.ROOT,
        "  %-22s%10s%10s%10s%,10d%n",
        label,
        millis(samples.quantile(0.5)),
        millis(samples.quantile(0.99)),
        millis(samples.max()),
        samples.count());
  }

  private static void line(PrintWriter out, String title, String text) {
    out.printf(Locale.ROOT, "  %-22s  %s%n", title, text);
  }

  private static String work(WriteStats work) {
    return count(work.transactions())
        + " transactions, "
        + count(Math.round(work.transactionsPerSecond()))
        + "/s, "
        + count(work.rows())
        + " rows";
  }

  private static String count(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  private static String millis(Duration duration) {
    return String.format(Locale.ROOT, "%.1f ms", duration.toNanos() / 1e6);
  }

  private static double seconds(Duration duration) {
    return duration.toNanos() / 1e9;
  }
}
