package dev.verdigris.discovery.admin;

import dev.verdigris.admin.AdminHandler;
import dev.verdigris.discovery.admin.ProbeRequest.Result;
import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.environment.Probes;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.runtime.DefinitionFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Executes a [ProbeRequest] with the probes of the node's own checks. So each check has the user,
/// environment, sandbox and CAs that it would have if it were registered.
public final class ProbeHandler implements AdminHandler<ProbeRequest> {
  private static final long WAIT_SECONDS_MAX = 120;

  private final Probes probes;

  public ProbeHandler(Probes probes) {
    this.probes = probes;
  }

  @Override
  public void handle(ProbeRequest request, Replies replies)
      throws IOException, InterruptedException, ExecutionException {
    var errors = new ArrayList<String>();
    Map<String, Probe> defined = read(request, errors::add);
    String reason = errors.isEmpty() ? "no check with an interval has this ID" : errors.getFirst();
    var results = new ArrayList<CompletableFuture<Result>>();
    try {
      for (String id : request.ids()) {
        results.add(
            defined.get(id) instanceof Probe.Periodic probe
                ? runOnce(id, probe)
                : CompletableFuture.completedFuture(new Result(id, Status.CRITICAL, reason)));
      }
      for (CompletableFuture<Result> each : results) {
        replies.send(each.get());
      }
    } finally {
      results.forEach(each -> each.cancel(false));
    }
  }

  private static Map<String, Probe> read(ProbeRequest request, Consumer<String> errors) {
    List<Path> paths = request.paths().stream().map(Path::of).toList();
    Definitions inFiles = DefinitionFiles.read(paths, errors);
    var checks = new ArrayList<CheckDefinition>();
    inFiles.services().forEach(each -> checks.addAll(each.checks()));
    checks.addAll(inFiles.checks());
    checks.addAll(request.definitions());
    var byId = new HashMap<String, Probe>();
    checks.forEach(each -> byId.put(each.id(), each.probe()));
    return byId;
  }

  private CompletableFuture<Result> runOnce(String id, Probe.Periodic probe) {
    var result = new CompletableFuture<Result>();
    Runnable stop =
        probes.start(probe, each -> result.complete(new Result(id, each.status(), each.output())));
    var _ = result.whenComplete((_, _) -> stop.run());
    return result.completeOnTimeout(
        new Result(id, Status.CRITICAL, "no result within " + WAIT_SECONDS_MAX + " seconds"),
        WAIT_SECONDS_MAX,
        TimeUnit.SECONDS);
  }
}
