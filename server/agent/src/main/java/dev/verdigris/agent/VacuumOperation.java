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

/// Has the database's file made smaller, and says meanwhile how far that is. It is given up when
/// whoever has asked for it is gone.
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
      throw new IllegalStateException("the database is as it was: " + cause.getMessage(), cause);
    } finally {
      vacuum.stop();
    }
  }

  private static void reply(Vacuum.Outcome outcome, Replies replies) throws IOException {
    switch (outcome) {
      case Vacuum.Outcome.Done done ->
          replies.log(
              "the database's file had "
                  + mib(done.bytesBefore())
                  + (done.isCut() ? " and now has " : ", and once nobody reads old rows has ")
                  + mib(done.bytesNow())
                  + "; writes waited for "
                  + "%.1f s".formatted(done.writersWaited().toMillis() / 1e3));
      case Vacuum.Outcome.NoRoom(var needed, var free) ->
          throw new IllegalStateException(
              "the disk of the database has "
                  + mib(free)
                  + " free, and the work needs "
                  + mib(needed)
                  + " until it is done: twice what the rows take. Nothing was"
                  + " changed");
      case Vacuum.Outcome.GivenUp(var at) ->
          throw new IllegalStateException(
              "writes have waited for as long as they may, while "
                  + text(at)
                  + ". Nothing was changed; --max-wait lets them wait for longer");
    }
  }

  private static String text(Vacuum.Progress at) {
    return switch (at.stage()) {
      case WAITING -> "others wrote";
      case COPYING -> "the rows were copied: " + part(at);
      case REPLACING -> "the copy was put in place: " + part(at);
      case CUTTING -> "the file was cut";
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
