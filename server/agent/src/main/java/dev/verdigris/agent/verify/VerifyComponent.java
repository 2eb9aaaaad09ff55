package dev.verdigris.agent.verify;

import dev.verdigris.admin.AdminHandler;
import dev.verdigris.admin.AdminRoute;
import dev.verdigris.admin.VerifyClusterRequest;
import dev.verdigris.admin.VerifyProgress;
import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.Metric;
import dev.verdigris.node.settings.VerifySettings;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.node.verify.ReplicaVerifier;
import dev.verdigris.node.verify.VerifyReport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Connects the node's [ReplicaVerifier], which starts and stops with the node, to the server.
final class VerifyComponent implements Component<VerifySettings> {
  private static final long PROGRESS_INTERVAL_NANOS = 500_000_000;

  private final ComponentContext context;
  private final ReplicaVerifier verifier;

  VerifyComponent(ComponentContext context) {
    this.context = context;
    this.verifier = context.node().verifier();
  }

  @Override
  public void start() {}

  @Override
  public void reload(VerifySettings settings) {
    verifier.reconfigure(settings);
  }

  @Override
  public void stop() {}

  @Override
  public List<Metric> metrics() {
    return List.of(
        Metric.counter(
            "verdigris_verify_passes_total",
            "Background passes that compared all tables with a peer.",
            () -> verifier.stats().passes()),
        Metric.gauge(
            "verdigris_verify_age_seconds",
            "Time since the last complete background pass; NaN if there was none.",
            this::ageSeconds),
        Metric.counter(
            "verdigris_verify_rows_compared_total",
            "Local rows that were compared with peers.",
            () -> verifier.stats().rowsCompared()),
        Metric.counter(
            "verdigris_verify_rows_repaired_total",
            "Local rows that differed from peers and were repaired.",
            () -> verifier.stats().rowsRepaired()),
        Metric.gauge(
            "verdigris_verify_rows_divergent",
            "Local rows that differ from a peer and are not repaired; at most 1,000.",
            () -> verifier.stats().rowsDivergent()));
  }

  private double ageSeconds() {
    Duration age = verifier.stats().sinceLastPass();
    return age == null ? Double.NaN : age.toNanos() / 1e9;
  }

  @Override
  public List<AdminRoute<?>> adminRoutes() {
    return List.of(
        new AdminRoute<VerifyClusterRequest>(VerifyClusterRequest::fromJson, this::verify));
  }

  /// Sending the progress fails once the client has disconnected, which cancels the comparison.
  private void verify(VerifyClusterRequest request, AdminHandler.Replies replies)
      throws IOException, InterruptedException {
    long[] sentAt = {System.nanoTime()};
    try {
      VerifyReport report =
          verifier.verify(
              request.table(),
              request.repair(),
              request.skipDown(),
              progress -> {
                if (System.nanoTime() - sentAt[0] >= PROGRESS_INTERVAL_NANOS) {
                  sentAt[0] = System.nanoTime();
                  send(replies, VerifyJson.progress(progress));
                }
              });
      replies.send(VerifyJson.report(report, context.nodeNames(), schemaMismatch()));
    } catch (UncheckedIOException disconnected) {
      throw new IOException("the client has disconnected", disconnected);
    }
  }

  /// The comparison covers stored values, which are equal even if this node's tables do not show them.
  private @Nullable String schemaMismatch() {
    return context.node().problems().list().stream()
        .filter(problem -> problem.code() == ProblemCode.SCHEMA_MISMATCH)
        .map(NodeProblem::message)
        .findFirst()
        .orElse(null);
  }

  private static void send(AdminHandler.Replies replies, VerifyProgress value) {
    try {
      replies.send(value);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
