package dev.verdigris.discovery.historyservice;

import dev.verdigris.access.Access;
import dev.verdigris.access.AuditEvent;
import dev.verdigris.access.Identity;
import dev.verdigris.access.Resource;
import dev.verdigris.access.Role;
import dev.verdigris.admin.AdminRoute;
import dev.verdigris.admin.RequestArguments;
import dev.verdigris.component.Component;
import dev.verdigris.component.Metric;
import dev.verdigris.component.WebRoute;
import dev.verdigris.discovery.frontend.DiscoveryContext;
import dev.verdigris.discovery.frontend.WebResponses;
import dev.verdigris.discovery.history.HistoryPage;
import dev.verdigris.discovery.history.HistoryQuery;
import dev.verdigris.discovery.history.HistoryQueue;
import dev.verdigris.discovery.history.HistoryRecorder;
import dev.verdigris.discovery.history.InstanceChange.Subject;
import dev.verdigris.discovery.registry.RegistryException;
import dev.verdigris.discovery.registry.RegistryException.Reason;
import dev.verdigris.discovery.runtime.BugReporter;
import dev.verdigris.discovery.runtime.Worker;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Runs the recorder and the writer of the service history, and serves requests for it.
final class HistoryComponent implements Component<HistoryConfig> {
  private static final long QUEUE_BYTES_MAX = 4 << 20;
  private static final int READS_QUEUED_MAX = 16;
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

  private final DiscoveryContext context;
  private final boolean isEnabled;
  private final HistoryQueue queue = new HistoryQueue(QUEUE_BYTES_MAX);
  private final HistoryWriter writer;
  private final Runnable stopAuditing;
  private final Worker worker = new Worker("discovery-history", new BugReporter());
  private final Semaphore reads = new Semaphore(READS_QUEUED_MAX);
  private volatile @Nullable HistoryRecorder recorder;

  HistoryComponent(DiscoveryContext context, HistoryConfig config) {
    this.context = context;
    isEnabled = config.retention().isPositive();
    Path database = context.server().node().settings().storage().database();
    writer =
        new HistoryWriter(Path.of(database + "-history"), config, queue, System::currentTimeMillis);
    stopAuditing =
        isEnabled ? context.server().identities().audit().addListener(writer::add) : () -> {};
  }

  @Override
  public void start() {
    if (isEnabled) {
      recorder =
          new HistoryRecorder(
              context.catalog(), context.health(), System::currentTimeMillis, queue);
      worker.repeat(HistoryWriter.FLUSH_INTERVAL, writer::flush);
    }
  }

  @Override
  public void reload(HistoryConfig config) {} // The keys need a restart.

  @Override
  public void stop() {
    HistoryRecorder running = recorder;
    recorder = null;
    if (running != null) {
      running.close();
    }
  }

  /// Waits for the disk only here, so that it cannot delay the announcement of a restart.
  @Override
  public void close() {
    stopAuditing.run();
    worker.close(writer::close);
  }

  @Override
  public List<Metric> metrics() {
    return List.of(
        Metric.counter(
            "verdigris_discovery_history_dropped_total",
            "Changes that the service history lacks, because its queue was full or its file could"
                + " not be written.",
            () -> queue.dropped() + writer.dropped.sum()));
  }

  @Override
  public List<AdminRoute<?>> adminRoutes() {
    return List.of(
        new AdminRoute<HistoryRequest>(
            HistoryRequest::fromJson,
            (request, replies) -> replies.send(read(request.query(), _ -> true, _ -> true))));
  }

  @Override
  public List<WebRoute> webRoutes() {
    return List.of(new WebRoute("POST", "/v1/discovery/history", Role.READ, this::handle));
  }

  /// As in a lookup, the user sees an instance only with access to both its service and its node.
  private WebRoute.Response handle(WebRoute.Request request) throws InterruptedException {
    Identity user = Objects.requireNonNull(request.user());
    var fields = new HashMap<String, String>();
    request.parameters().forEach((name, values) -> fields.put(name, values.getLast()));
    try {
      HistoryQuery query = HistoryRequest.parse(new RequestArguments(fields));
      boolean isFiltered = query.service().isEmpty() && user.policy() != null;
      if (!isFiltered && !user.allows(Access.READ, Resource.SERVICE, query.service())) {
        return WebResponses.error(
            403, user.describeRefusal(Access.READ, Resource.SERVICE, query.service()));
      }
      return WebResponses.json(
          read(
                  query,
                  each ->
                      user.allows(Access.READ, Resource.SERVICE, each.service())
                          && user.allows(Access.READ, Resource.NODE, each.node()),
                  each -> each.isVisibleTo(user))
              .toJson());
    } catch (IllegalArgumentException invalid) {
      return WebResponses.error(400, String.valueOf(invalid.getMessage()));
    } catch (RegistryException | NodeStoppingException unavailable) {
      return WebResponses.error(isEnabled ? 503 : 404, String.valueOf(unavailable.getMessage()));
    }
  }

  private HistoryReply read(
      HistoryQuery query, Predicate<Subject> isVisible, Predicate<AuditEvent> isRequestVisible)
      throws RegistryException, InterruptedException {
    if (recorder == null) {
      throw unavailable(
          isEnabled ? "the node is starting or stopping" : "discovery.keep_history_for is 0");
    }
    var _ = context.health().call(() -> true); // What a lookup has shown is then in the queue.
    if (!reads.tryAcquire()) {
      throw unavailable("too many requests are waiting for the disk");
    }
    var page =
        new FutureTask<>(() -> {
          reads.release();
          return readPage(query, isVisible, isRequestVisible);
        });
    worker.execute(page);
    try {
      return page.get(READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException failure) {
      throw unavailable(FailureReason.of(Objects.requireNonNull(failure.getCause())));
    } catch (TimeoutException _) {
      throw unavailable("the disk has not responded for " + READ_TIMEOUT.toSeconds() + " s");
    }
  }

  /// Runs on the worker.
  private HistoryReply readPage(
      HistoryQuery query, Predicate<Subject> isVisible, Predicate<AuditEvent> isRequestVisible)
      throws IOException {
    HistoryPage page = writer.read(query, isVisible);
    List<AuditEvent> requests =
        query.cursor() == 0 ? writer.readRequests(query, isRequestVisible) : List.of();
    return new HistoryReply(
        page.beginsMillis(),
        System.currentTimeMillis(),
        page.next(),
        page.entries().stream().map(HistoryReply.Entry::of).toList(),
        requests.stream().limit(query.limit()).map(HistoryComponent::describe).toList(),
        requests.size() > query.limit());
  }

  private static HistoryReply.Request describe(AuditEvent request) {
    return new HistoryReply.Request(
        request.atMillis(),
        request.user(),
        request.client(),
        request.action().label(),
        request.target().service(),
        request.target().node(),
        request.target().name(),
        request.detail(),
        request.describe());
  }

  private static RegistryException unavailable(String reason) {
    return new RegistryException(
        Reason.UNAVAILABLE, "cannot read the service history: " + reason + "; try another node");
  }
}
