package dev.verdigris.templates;

import dev.verdigris.net.FailureReason;
import dev.verdigris.node.files.FileWatcher;
import dev.verdigris.templates.Target.Failure;
import dev.verdigris.templates.TemplateListener.Stage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One template of a [TemplateGroup]: watches its rows, source and output file, decides when it must
/// be rendered, and reports its state. Confined to the group's thread, except for [#status].
final class LiveTemplate implements AutoCloseable {
  /// The interval at which the source and the output file are checked for changes.
  static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /// The interval at which queries that cannot be watched are run again.
  private static final Duration UNWATCHED_QUERY_INTERVAL = Duration.ofMinutes(1);

  /// The limit of the backoff for a command that changes its own file. It succeeds each time, so every
  /// retry is a reload.
  private static final Duration SELF_EDIT_RETRY_LONGEST = Duration.ofHours(1);

  private final Template template;
  private final TemplateListener listener;
  private final Renderer renderer;
  private final Target target;
  private final TemplateSubscriptions subscriptions;
  private final RenderDebouncer debouncer;
  private final EditBackoff edits = new EditBackoff();
  private final AtomicBoolean haveRowsChanged = new AtomicBoolean();
  private FileWatcher source;
  private long sourcePolledAt;
  private boolean hasStarted;
  private boolean isRenderingUnreported;
  private Failure.@Nullable Kind lastFailure;
  private volatile TemplateStatus status;

  /// @param initial has the template, and its statistics so far
  /// @param wake called on any thread when rows have changed
  LiveTemplate(TemplateStatus initial, QuerySource node, TemplateListener listener, Runnable wake) {
    this.template = initial.template();
    this.status = initial;
    this.listener = listener;
    this.renderer = new Renderer(template.source(), node, line -> listener.printed(template, line));
    this.target = new Target(template);
    this.subscriptions =
        new TemplateSubscriptions(
            node,
            () -> {
              haveRowsChanged.set(true);
              wake.run();
            });
    this.source = new FileWatcher(List.of(template.source()));
    this.debouncer = new RenderDebouncer(template.delays(), RandomGenerator.getDefault());
  }

  Template template() {
    return template;
  }

  Target target() {
    return target;
  }

  /// May be called on any thread, also while the group waits for a command.
  TemplateStatus status() {
    boolean isOutdated = haveRowsChanged.get();
    return isOutdated ? status.pending() : status;
  }

  /// Notes the changes of the rows, the source and the output file.
  void poll(long now) {
    if (haveRowsChanged.get() || pollSource(now)) {
      status = status.pending();
      haveRowsChanged.set(false);
      if (subscriptions.takeLost()) {
        // Backs off, because the node may drop the query again.
        debouncer.recordFailure(now, RenderDebouncer.RETRY_LONGEST);
      } else {
        debouncer.recordChange(now);
      }
    }
    if (target.pollForEdit() && !edits.isWaiting()) {
      scheduleRestoration(now);
    } else if (edits.pollForEnd(now)) {
      debouncer.scheduleWithin(now, Duration.ZERO); // the rendering makes the template current
    }
  }

  private void scheduleRestoration(long now) {
    Duration pause = edits.recordEdit(now);
    debouncer.scheduleWithin(now, pause);
    if (pause.isZero()) {
      status = status.pending();
      listener.edited(template);
    } else {
      reportFailure(
          Stage.FILE,
          "another program keeps changing "
              + template.target()
              + "; stop it, or use another target",
          pause);
    }
  }

  private boolean pollSource(long now) {
    if (now - sourcePolledAt < POLL_INTERVAL.toNanos()) {
      return false;
    }
    sourcePolledAt = now;
    return source.pollForChange();
  }

  /// Returns the time until the next rendering; 0 or less if it is due.
  long waitNanos(long now) {
    return hasStarted ? debouncer.waitNanos(now) : 0;
  }

  /// Returns whether a change waits for its quiet period.
  boolean hasChange() {
    return debouncer.hasChange();
  }

  /// Returns whether the command has rejected the latest content.
  boolean isRejectedByCommand() {
    Failure failure = target.failure();
    return failure != null && failure.kind() == Failure.Kind.REJECTED_BY_COMMAND;
  }

  /// Runs the template. Returns null if that fails.
  ///
  /// @param subscribes whether to watch the template's queries
  @Nullable Content render(long now, boolean subscribes) throws InterruptedException {
    debouncer.recordStart();
    edits.recordRendering(now);
    source = new FileWatcher(List.of(template.source()));
    subscriptions.begin();
    try {
      if (!hasStarted) {
        hasStarted = true;
        target.recover();
      }
      Rendering rendering = renderer.render(subscribes ? subscriptions::subscribe : _ -> {});
      subscriptions.keepOnly(rendering.queries());
      if (subscriptions.isIncomplete()) {
        debouncer.scheduleWithin(now, UNWATCHED_QUERY_INTERVAL);
      }
      status = status.rendered(rendering.content().digest().size(), rendering.queries().size());
      isRenderingUnreported = true;
      return rendering.content();
    } catch (IOException failure) {
      target.fail(Failure.Kind.NOT_PLACED, failure);
    } catch (TemplateException failure) {
      if (Thread.interrupted()) {
        throw new InterruptedException(); // the failure was caused by the interrupt
      }
      recordRenderingFailure(FailureReason.of(failure));
    } catch (RuntimeException bug) {
      recordBug(bug);
    }
    return null;
  }

  private void recordRenderingFailure(String reason) {
    try {
      target.restoreLastGood();
      target.fail(Failure.Kind.NOT_PLACED, reason);
    } catch (IOException failure) {
      target.fail(Failure.Kind.NOT_PLACED, failure);
    }
  }

  /// A bug must not affect other templates or the node that this template may run in.
  void recordBug(RuntimeException bug) {
    target.fail(
        Failure.Kind.NOT_PLACED, template.source() + ": this is a bug in verdigris: " + bug);
  }

  /// Shows that the template is about to wait for a check or a command.
  void markPending() {
    status = status.pending();
  }

  /// Reports what has happened to the target, and schedules a retry if something has failed.
  void conclude(long now) {
    Instant time = Instant.now();
    Failure failure = target.failure();
    boolean isWritten = target.takeWritten() && isRenderingUnreported;
    if (isWritten) {
      status = status.written(time);
    }
    if (isRenderingUnreported && (failure == null || failure.kind().isContentInPlace())) {
      listener.rendered(template, isWritten, status.bytes());
    }
    isRenderingUnreported = false;
    if (target.takeNewFailure() && failure != null) {
      Stage stage = failure.kind() == Failure.Kind.NOT_PLACED ? Stage.FILE : Stage.COMMAND;
      reportFailure(stage, failure.message(), scheduleRetry(now, failure.kind()));
    } else if (failure == null && !target.awaitsCommand() && !edits.isContested()) {
      debouncer.resetBackoff();
      lastFailure = null;
      target.forgetRejection();
      status = hasChange() ? status.current(time).pending() : status.current(time);
    } else {
      status = status.pending();
    }
  }

  private void reportFailure(Stage stage, String reason, Duration retryIn) {
    TemplateStatus.Problem before = status.problem();
    boolean isRepeated = before != null && before.reason().equals(reason);
    Instant time = Instant.now();
    status = status.failing(reason, time, time.plus(retryIn));
    listener.failed(template, stage, reason, isRepeated, retryIn);
  }

  private Duration scheduleRetry(long now, Failure.Kind kind) {
    if (kind == Failure.Kind.REJECTED_BY_COMMAND && lastFailure == Failure.Kind.NOT_LOADED) {
      debouncer.resetBackoff(); // the proxy may just have started between the two runs
    }
    lastFailure = kind;
    return debouncer.recordFailure(
        now,
        kind == Failure.Kind.CHANGED_DURING_COMMAND
            ? SELF_EDIT_RETRY_LONGEST
            : RenderDebouncer.RETRY_LONGEST);
  }

  int subscriptionCount() {
    return subscriptions.count();
  }

  @Override
  public void close() {
    subscriptions.close();
  }
}
