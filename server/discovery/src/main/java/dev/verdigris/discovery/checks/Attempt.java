package dev.verdigris.discovery.checks;

import dev.verdigris.discovery.definition.GoDuration;
import dev.verdigris.discovery.model.ProbeResult;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.ProbePlan.Outcome;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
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
  private Consumer<ProbeResult> onResult;
  private @Nullable Runnable onFailure;
  private boolean isDone;

  /// The only addresses to connect to; null to use the host that the probe names.
  private @Nullable List<InetAddress> addresses;

  private boolean isConnected;
  private boolean isInconclusive;

  /// @param subject the start of every summary, such as `TCP connect db:5432`
  Attempt(String subject, Consumer<ProbeResult> onResult) {
    this.subject = subject;
    this.onResult = onResult;
  }

  /// Returns an attempt on another node's instance, which connects only to `addresses`.
  static Attempt ofPeer(String subject, List<InetAddress> addresses, Consumer<Outcome> onOutcome) {
    var attempt = new Attempt(subject, _ -> {});
    attempt.addresses = addresses;
    attempt.onResult =
        result ->
            onOutcome.accept(
                result.status() != Status.CRITICAL
                    ? Outcome.PASSED
                    : attempt.isInconclusive ? Outcome.INCONCLUSIVE : Outcome.FAILED);
    return attempt;
  }

  @Nullable List<InetAddress> addresses() {
    return addresses;
  }

  void markConnected() {
    isConnected = true;
  }

  /// Records that a failure may concern only this client, and not the health of the target.
  void markInconclusive() {
    isInconclusive = true;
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

  void timeOut(Duration timeout) {
    fail("timed out after " + GoDuration.format(timeout), isConnected);
  }

  void fail(String reason) {
    fail(reason, false);
  }

  private void fail(String reason, boolean isConclusive) {
    if (onFailure == null) {
      isInconclusive = !isConclusive;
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
