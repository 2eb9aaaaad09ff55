package dev.verdigris.templates;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Runs templates, with a thread for each [TemplateGroup], so that a group that waits for its node or
/// command does not delay the files of the others. Thread-safe.
public final class LiveTemplates implements AutoCloseable {
  /// Long enough for a running command to finish or be terminated.
  private static final Duration STOP_TIMEOUT = Command.GRACE.multipliedBy(2).plusSeconds(1);

  private record Running(TemplateGroup group, Thread thread) {}

  private final Function<Template, QuerySource> nodes;
  private final TemplateListener listener;
  private volatile Map<List<Template>, Running> running = Map.of();

  public LiveTemplates(Function<Template, QuerySource> nodes, TemplateListener listener) {
    this.nodes = nodes;
    this.listener = listener;
  }

  /// Updates each file once on the calling thread, and runs the commands that are due.
  ///
  /// @return whether all templates are current
  public boolean runOnce(List<Template> templates) throws InterruptedException {
    boolean areCurrent = true;
    for (List<Template> members : TemplateGroup.partition(templates)) {
      try (TemplateGroup group = createGroup(members, Map.of())) {
        areCurrent &= group.runOnce();
      }
    }
    return areCurrent;
  }

  /// Replaces the running templates. Groups that have not changed are not disturbed.
  public synchronized void run(List<Template> templates) {
    List<List<Template>> wanted = TemplateGroup.partition(templates);
    var obsolete = new HashMap<>(running);
    wanted.forEach(obsolete::remove);
    stop(obsolete.values());

    Map<Template, TemplateStatus> before = status();
    var next = new HashMap<>(running);
    next.keySet().retainAll(wanted);
    for (List<Template> members : wanted) {
      if (!next.containsKey(members)) {
        TemplateGroup group = createGroup(members, before);
        Thread thread = Thread.ofPlatform().daemon().name("template").start(group::run);
        next.put(members, new Running(group, thread));
      }
    }
    running = Map.copyOf(next);
  }

  private TemplateGroup createGroup(List<Template> members, Map<Template, TemplateStatus> before) {
    return new TemplateGroup(
        members.stream()
            .map(template -> before.getOrDefault(template, TemplateStatus.starting(template)))
            .toList(),
        nodes,
        listener,
        System::nanoTime);
  }

  /// Returns the state of the running templates. Does not block.
  public Map<Template, TemplateStatus> status() {
    var all = new HashMap<Template, TemplateStatus>();
    for (Running each : running.values()) {
      each.group().status().forEach(status -> all.put(status.template(), status));
    }
    return all;
  }

  /// Blocks until the templates are closed or the calling thread is interrupted.
  public void await() throws InterruptedException {
    for (Running each : running.values()) {
      each.thread().join();
    }
  }

  /// Stops all templates. A file that is being written is replaced completely or not at all.
  @Override
  public void close() {
    run(List.of());
  }

  private static void stop(Collection<Running> groups) {
    groups.forEach(each -> each.thread().interrupt());
    long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
    boolean wasInterrupted = Thread.interrupted();
    for (Running each : groups) {
      try {
        each.thread().join(Duration.ofNanos(Math.max(1, deadline - System.nanoTime())));
      } catch (InterruptedException _) {
        wasInterrupted = true;
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
