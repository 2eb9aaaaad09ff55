package dev.verdigris.bench.torture;

import dev.verdigris.bench.harness.TempDirectory;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Repeatedly starts a victim process, kills it with SIGKILL and checks its database.
public final class Torture {
  /// The number of kills per database. The last kill is followed by a full check and a new
  /// database.
  private static final int KILLS_PER_DATABASE = 25;

  /// The maximum time in milliseconds that a victim runs its workload before it is killed.
  private static final int WORK_MILLIS_MAX = 600;

  /// One in this many victims is killed during startup, possibly while recovering from the previous
  /// kill.
  private static final int KILLED_AT_START = 6;

  /// The test settings.
  ///
  /// @param kills the number of kills
  /// @param seed the seed for the kill times and the workload; progress before each kill still
  ///     depends on the machine
  /// @param directory where to create the databases, or null for the system's temporary directory
  public record Settings(int kills, long seed, @Nullable Path directory) {
    public Settings {
      if (kills < 1) {
        throw new IllegalArgumentException("kills must be at least 1, but is " + kills);
      }
    }
  }

  /// The result of a successful run.
  ///
  /// @param acknowledged the operations that were acknowledged and recovered
  /// @param idle the number of victims killed during startup, before they acknowledged anything
  public record Result(int kills, OperationCounts acknowledged, int idle) {}

  private final Settings settings;
  private final Random random;
  private final Path parent;
  private final Consumer<String> progress;

  /// The startup time of the last victim that finished starting, which depends on the machine.
  private int startMillis = 1_000;

  private Torture(Settings settings, Path parent, Consumer<String> progress) {
    this.settings = settings;
    this.random = new Random(settings.seed());
    this.parent = parent;
    this.progress = progress;
  }

  /// Runs the test.
  ///
  /// @param progress receives one line per kill
  /// @throws IllegalStateException if data was lost or corrupted; the database is kept, and the
  ///     message gives its location and the violations
  public static Result run(Settings settings, Consumer<String> progress) throws IOException {
    Path directory = settings.directory();
    Path parent =
        directory == null
            ? Files.createTempDirectory("verdigris-torture")
            : Files.createTempDirectory(directory, "verdigris-torture");
    Result result = new Torture(settings, parent, progress).run();
    Files.delete(parent);
    return result;
  }

  private Result run() throws IOException {
    OperationCounts total = OperationCounts.NONE;
    int idle = 0;
    var acknowledged = new AcknowledgedWrites();
    Path directory = Files.createDirectory(parent.resolve("0"));
    for (int kill = 1; kill <= settings.kills(); kill++) {
      int before = acknowledged.localTransactions().size();
      boolean atStart = kill > 1 && random.nextInt(KILLED_AT_START) == 0;
      int killDelayMillis = random.nextInt(atStart ? startMillis : WORK_MILLIS_MAX);
      killOne(directory, kill, atStart, killDelayMillis, acknowledged);
      int now = acknowledged.localTransactions().size();
      idle += now == before ? 1 : 0;
      boolean last = kill % KILLS_PER_DATABASE == 0 || kill == settings.kills();
      List<String> violations = CrashRecoveryCheck.check(directory, acknowledged, last);
      progress.accept(
          "kill "
              + kill
              + " after "
              + killDelayMillis
              + " ms of "
              + (atStart ? "startup, " : "work, ")
              + (now - before)
              + " transactions acknowledged, "
              + (violations.isEmpty() ? "ok" : violations));
      if (!violations.isEmpty()) {
        throw new IllegalStateException(
            "seed "
                + settings.seed()
                + ", kill "
                + kill
                + ", database "
                + directory
                + ": "
                + String.join("; ", violations));
      }
      if (last) {
        total = total.plus(acknowledged.counts());
        TempDirectory.delete(directory);
        directory = parent.resolve(Integer.toString(kill));
        acknowledged = new AcknowledgedWrites();
        if (kill < settings.kills()) {
          Files.createDirectory(directory);
        }
      }
    }
    return new Result(settings.kills(), total, idle);
  }

  private void killOne(
      Path directory, int round, boolean atStart, int millis, AcknowledgedWrites acknowledged)
      throws IOException {
    long started = System.nanoTime();
    Process victim =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xmx256m",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Victim.class.getName(),
                directory.toString(),
                Integer.toString(round),
                Long.toString(random.nextLong()))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    Thread killer = Thread.ofPlatform().unstarted(() -> killAfter(victim, millis));
    if (atStart) {
      killer.start();
    }
    try (BufferedReader output = victim.inputReader()) {
      var line = new StringBuilder();
      for (int c = output.read(); c >= 0; c = output.read()) {
        if (c == '\n') {
          acknowledged.add(round, line.toString());
          if (!atStart && line.toString().equals("begun")) {
            startMillis = (int) TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started);
            killer.start();
          }
          line.setLength(0);
        } else { // an unterminated last line is discarded
          line.append((char) c);
        }
      }
    }
    try {
      killer.join();
      int status = victim.waitFor();
      if (status != 128 + 9) {
        throw new IllegalStateException(
            "seed "
                + settings.seed()
                + ", kill "
                + round
                + ": the victim exited unexpectedly with status "
                + status
                + ", "
                + directory);
      }
    } catch (InterruptedException e) {
      kill(victim);
      throw new IllegalStateException(e);
    }
  }

  private static void killAfter(Process victim, int millis) {
    try {
      if (!victim.waitFor(millis, TimeUnit.MILLISECONDS)) {
        kill(victim);
      }
    } catch (InterruptedException e) {
      kill(victim);
    }
  }

  /// Kills the process through its handle, because [Process#destroyForcibly] would close its unread
  /// output.
  private static void kill(Process victim) {
    victim.toHandle().destroyForcibly();
  }
}
