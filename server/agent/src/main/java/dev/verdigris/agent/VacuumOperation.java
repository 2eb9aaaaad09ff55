package dev.verdigris.agent;

import dev.verdigris.admin.AdminHandler.Replies;
import dev.verdigris.admin.VacuumProgress;
import dev.verdigris.store.Vacuum;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Runs a vacuum and reports its progress periodically. The vacuum is cancelled if the client
/// disconnects.
final class VacuumOperation {
  private static final long SAY_EVERY_MILLIS = 500;

  private VacuumOperation() {}

  static void run(Vacuum vacuum, Replies replies) throws IOException, InterruptedException {
    var work = new FutureTask<>(vacuum::run);
    Thread.ofVirtual().name("vacuum").start(work);
    try {
      while (true) {
        try {
          reply(work.get(SAY_EVERY_MILLIS, TimeUnit.MILLISECONDS), replies);
          return;
        } catch (TimeoutException _) {
          replies.json(json(vacuum.progress()));
        }
      }
    } catch (ExecutionException failure) {
      Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
      throw new IllegalStateException(
          "vacuum failed and the database is unchanged: " + cause.getMessage(), cause);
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
                  + (done.isCut()
                      ? " and is now "
                      : " and, once the open read transactions end, will be ")
                  + mib(done.bytesNow())
                  + "; writes waited for "
                  + "%.1f s".formatted(done.writersWaited().toMillis() / 1e3));
      case Vacuum.Outcome.NoRoom(var needed, var free) ->
          throw new IllegalStateException(
              "not enough disk space for the vacuum: "
                  + mib(free)
                  + " is free, but it temporarily needs "
                  + mib(needed)
                  + " (twice the size of the data). The database is unchanged");
      case Vacuum.Outcome.GivenUp(var at) ->
          throw new IllegalStateException(
              "vacuum cancelled because writes were blocked for too long while "
                  + text(at)
                  + ". The database is unchanged; raise --max-wait to allow more time");
    }
  }

  private static String text(Vacuum.Progress at) {
    return switch (at.stage()) {
      case WAITING -> "waiting for other writers";
      case COPYING -> "copying the rows: " + part(at);
      case REPLACING -> "replacing the database with the copy: " + part(at);
      case CUTTING -> "truncating the file";
    };
  }

  private static String part(Vacuum.Progress at) {
    return mib(at.doneBytes()) + " of " + mib(at.allBytes());
  }

  private static String mib(long bytes) {
    return "%,d MiB".formatted(bytes + (1 << 20) - 1 >> 20);
  }

  private static Map<String, Object> json(Vacuum.Progress progress) {
    return new VacuumProgress(
            progress.stage().name().toLowerCase(Locale.ROOT),
            progress.doneBytes(),
            progress.allBytes())
        .toJson();
  }
}
