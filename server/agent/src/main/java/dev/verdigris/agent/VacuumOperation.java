package dev.verdigris.agent;

import dev.verdigris.admin.AdminHandler.Replies;
import dev.verdigris.admin.VacuumProgress;
import dev.verdigris.net.FailureReason;
import dev.verdigris.store.Vacuum;
import java.io.IOException;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Runs a vacuum and reports its progress periodically. The vacuum is cancelled if the client
/// disconnects.
final class VacuumOperation {
  private static final long PROGRESS_INTERVAL_MILLIS = 500;

  private VacuumOperation() {}

  static void run(Vacuum vacuum, Replies replies) throws IOException, InterruptedException {
    var task = new FutureTask<>(vacuum::run);
    Thread.ofVirtual().name("vacuum").start(task);
    try {
      while (true) {
        try {
          reply(task.get(PROGRESS_INTERVAL_MILLIS, TimeUnit.MILLISECONDS), replies);
          return;
        } catch (TimeoutException _) {
          replies.send(describe(vacuum.progress()));
        }
      }
    } catch (ExecutionException failure) {
      Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
      throw new IllegalStateException(
          "vacuum failed and the database is unchanged: " + FailureReason.of(cause), cause);
    } finally {
      vacuum.stop();
    }
  }

  private static void reply(Vacuum.Outcome outcome, Replies replies) throws IOException {
    switch (outcome) {
      case Vacuum.Outcome.Done done ->
          replies.log(
              "the database file was "
                  + mib(done.bytesBefore())
                  + (done.isTruncated()
                      ? " and is now "
                      : " and, once the open read transactions end, will be ")
                  + mib(done.bytesAfter())
                  + "; writes waited for "
                  + "%.1f s".formatted(done.writersWaited().toMillis() / 1e3));
      case Vacuum.Outcome.InsufficientSpace(var needed, var free) ->
          throw new IllegalStateException(
              "not enough disk space for the vacuum: "
                  + mib(free)
                  + " is free, but it temporarily needs "
                  + mib(needed)
                  + " (twice the size of the data). The database is unchanged");
      case Vacuum.Outcome.Abandoned(var progress) ->
          throw new IllegalStateException(
              "vacuum cancelled because writes were blocked for too long while "
                  + describeStage(progress)
                  + ". The database is unchanged; raise --max-wait to allow more time");
    }
  }

  private static String describeStage(Vacuum.Progress progress) {
    return switch (progress.stage()) {
      case WAITING -> "waiting for other writers";
      case COPYING -> "copying the rows: " + describeBytes(progress);
      case REPLACING -> "replacing the database with the copy: " + describeBytes(progress);
      case CUTTING -> "truncating the file";
    };
  }

  private static String describeBytes(Vacuum.Progress progress) {
    return mib(progress.doneBytes()) + " of " + mib(progress.totalBytes());
  }

  private static String mib(long bytes) {
    return "%,d MiB".formatted(bytes + (1 << 20) - 1 >> 20);
  }

  private static VacuumProgress describe(Vacuum.Progress progress) {
    return new VacuumProgress(
        progress.stage().name().toLowerCase(Locale.ROOT),
        progress.doneBytes(),
        progress.totalBytes());
  }
}
