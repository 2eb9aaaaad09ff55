package dev.verdigris.discovery.checks;

import dev.verdigris.discovery.definition.DefinitionLimits;
import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.model.ProbeResult;
import dev.verdigris.discovery.model.Status;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/// Runs a program. Exit code 0 is passing, 1 is a warning, and anything else is critical.
final class ScriptProbe {
  /// How long to wait for the rest of the output, which a background process may keep open.
  private static final Duration OUTPUT_WAIT_MAX = Duration.ofMillis(500);

  private ScriptProbe() {}

  static void start(Connector connector, Probe.Script probe, Attempt attempt) {
    Thread thread =
        Thread.ofPlatform()
            .daemon()
            .name("check-script")
            .start(() -> {
              try {
                ProbeResult result = run(probe);
                connector.post(() -> attempt.finish(result));
              } catch (IOException failure) {
                connector.post(() -> attempt.fail(failure));
              } catch (InterruptedException _) {
                // The attempt has timed out or was cancelled.
              }
            });
    attempt.whenDone(thread::interrupt);
  }

  private static ProbeResult run(Probe.Script probe) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(probe.arguments()).redirectErrorStream(true).start();
    try {
      process.getOutputStream().close();
      var output = new ByteArrayOutputStream();
      Thread reader =
          Thread.ofPlatform().daemon().name("check-output").start(() -> read(process, output));
      int code = process.waitFor();
      var _ = reader.join(OUTPUT_WAIT_MAX);
      Status status = code == 0 ? Status.PASSING : code == 1 ? Status.WARNING : Status.CRITICAL;
      String text = output.toString(StandardCharsets.UTF_8);
      return new ProbeResult(status, text.isEmpty() ? "exit code " + code : "", text);
    } finally {
      if (process.isAlive()) {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.toHandle().destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
      }
    }
  }

  /// Keeps the start of the output, and reads the rest so that the program does not block.
  private static void read(Process process, ByteArrayOutputStream output) {
    try (InputStream in = process.getInputStream()) {
      var buffer = new byte[DefinitionLimits.TEXT_CHARS_MAX];
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        output.write(buffer, 0, Math.min(count, buffer.length - output.size()));
      }
    } catch (IOException _) {
      // The process was killed.
    }
  }
}
