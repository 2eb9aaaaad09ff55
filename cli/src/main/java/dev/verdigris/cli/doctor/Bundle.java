package dev.verdigris.cli.doctor;

import dev.verdigris.admin.AdminRequest;
import dev.verdigris.admin.BasicCommand;
import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.cli.support.Target;
import dev.verdigris.client.AdminClient;
import dev.verdigris.config.ConfigException;
import dev.verdigris.config.EffectiveSetting;
import dev.verdigris.metrics.component.TelemetrySection;
import dev.verdigris.net.FailureReason;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/// Collects what a bug report needs into a ZIP file. Each part has its own thread and connection, so a
/// stalled part of the node costs only the parts that depend on it.
///
/// @param unit the node's systemd unit; null on a host without systemd
record Bundle(Target target, @Nullable String unit, Duration timeout) {
  private static final int JOURNAL_LINES = 2_000;

  private record Part(String file, String description, Callable<String> content) {}

  /// Creates the file, which only its owner can read, and returns the list of its contents.
  String write(Path file) throws IOException, InterruptedException {
    Files.createFile(
        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    try (var zip = new ZipOutputStream(Files.newOutputStream(file))) {
      List<Part> parts = parts();
      List<Future<String>> results =
          threads.invokeAll(
              parts.stream().map(Part::content).toList(),
              timeout.toMillis(),
              TimeUnit.MILLISECONDS);
      var contents = new StringBuilder();
      for (int i = 0; i < parts.size(); i++) {
        Part part = parts.get(i);
        Future<String> result = results.get(i);
        String outcome =
            switch (result.state()) {
              case SUCCESS -> {
                add(zip, part.file, result.resultNow());
                yield part.description;
              }
              case FAILED -> "missing: " + reason(result.exceptionNow());
              case CANCELLED, RUNNING ->
                  "missing: no response within " + timeout.toSeconds() + " s";
            };
        contents.append("%-18s%s\n".formatted(part.file, outcome));
      }
      add(zip, "contents.txt", contents.toString());
      return contents.toString();
    } finally {
      threads.shutdownNow(); // does not wait for a thread that a stalled disk blocks
    }
  }

  private List<Part> parts() {
    var parts =
        new ArrayList<>(
            List.of(
                new Part(
                    "host.txt", "the time, the host, and this command's release", Bundle::host),
                new Part(
                    "config-file.toml", "the settings in the configuration file", this::configFile),
                new Part(
                    "config.toml",
                    "the settings of the running node",
                    () -> Redaction.config(text(BasicCommand.CONFIG))),
                json(
                    "status.json", "the node's release, addresses and health", BasicCommand.STATUS),
                json("problems.json", "its current problems", BasicCommand.PROBLEMS),
                json("members.json", "the members that it knows", BasicCommand.MEMBERSHIP_STATES),
                json(
                    "unreachable.json",
                    "the peers that it cannot reach",
                    BasicCommand.UNREACHABLE_PEERS),
                json("lag.json", "the replication lag", BasicCommand.CLUSTER_LAG),
                json("stats.json", "counters, and the use of memory", BasicCommand.STATS),
                new Part(
                    "metrics.txt", "the Prometheus metrics", () -> text(TelemetrySection.METRICS)),
                new Part(
                    "threads.txt",
                    "the stack of each platform thread",
                    () -> text(BasicCommand.THREADS)),
                new Part(
                    "log.txt",
                    "the end of the running node's log",
                    () -> Redaction.log(text(BasicCommand.RECENT_LOG)))));
    if (unit != null) {
      parts.add(new Part("journal.txt", "the end of the log of " + unit, this::journal));
    }
    return parts;
  }

  private static String host() {
    var text =
        new StringBuilder(
            "time: %s\nverdigris: %s\nprocessors: %s\nload: %s\n"
                .formatted(
                    Instant.now(),
                    Bundle.class.getPackage().getImplementationVersion(),
                    Runtime.getRuntime().availableProcessors(),
                    ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage()));
    for (String name : List.of("os.name", "os.version", "os.arch", "java.vendor", "java.version")) {
      text.append(name).append(": ").append(System.getProperty(name)).append('\n');
    }
    return text.toString();
  }

  private String configFile() throws IOException {
    return Redaction.config(
        target.nodeConfig().settings().stream()
            .map(EffectiveSetting::toml)
            .collect(Collectors.joining("\n")));
  }

  private String journal() throws IOException, InterruptedException {
    Process journal =
        new ProcessBuilder(
                "journalctl",
                "--unit=" + unit,
                "--lines=" + JOURNAL_LINES,
                "--output=cat",
                "--quiet")
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    String log = new String(journal.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (journal.waitFor() != 0 || log.isBlank()) {
      throw new IOException("the journal has no entry of " + unit + " that this user may read");
    }
    return Redaction.log(log);
  }

  private Part json(String file, String description, AdminRequest request) {
    return new Part(file, description, () -> PrettyJson.of(Redaction.json(ask(request))) + "\n");
  }

  private String text(AdminRequest request) {
    return String.valueOf(ask(request).getFirst());
  }

  private List<@Nullable Object> ask(AdminRequest request) {
    try (AdminClient admin = target.admin()) {
      return request.send(admin);
    }
  }

  /// An error in the configuration quotes the file.
  private static String reason(Throwable failure) {
    return failure instanceof ConfigException
        ? "the configuration is absent or invalid; see `verdigris config check`"
        : Redaction.message(FailureReason.of(failure));
  }

  private static void add(ZipOutputStream zip, String name, String content) throws IOException {
    zip.putNextEntry(new ZipEntry(name));
    zip.write(content.getBytes(StandardCharsets.UTF_8));
  }
}
