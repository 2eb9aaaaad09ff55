package dev.verdigris.discovery.checks;

import dev.verdigris.discovery.model.ProbeResult;
import dev.verdigris.discovery.model.Status;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One run of a probe. It ends with the first result, and then releases what it holds. Confined to
/// the event loop.
final class Attempt {
  private final String subject;
  private final List<Runnable> cleanups = new ArrayList<>();
  private final Consumer<ProbeResult> onResult;
  private @Nullable Runnable onFailure;
  private boolean isDone;

  /// @param subject the start of every summary, such as `TCP connect db:5432`
  Attempt(String subject, Consumer<ProbeResult> onResult) {
    this.subject = subject;
    this.onResult = onResult;
  }

  boolean isDone() {
    return isDone;
  }

  /// Runs `cleanup` when the attempt ends, or now if it has ended.
  void whenDone(Runnable cleanup) {
    if (isDone) {
      cleanup.run();
    } else {
      cleanups.add(cleanup);
    }
  }

  void finish(ProbeResult result) {
    if (!isDone) {
      isDone = true;
      cleanups.forEach(Runnable::run);
      onResult.accept(result);
    }
  }

  void finish(Status status, String outcome, String body) {
    finish(new ProbeResult(status, subject + ": " + outcome, body));
  }

  /// Runs `finisher` instead of failing from now on, because the result is already decided.
  void settle(Runnable finisher) {
    onFailure = finisher;
  }

  void fail(String reason) {
    if (onFailure == null) {
      finish(Status.CRITICAL, reason, "");
    } else {
      onFailure.run();
    }
  }

  void fail(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    fail(
        cause instanceof UnknownHostException
            ? "the host name cannot be resolved"
            : Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getSimpleName()));
  }
}
