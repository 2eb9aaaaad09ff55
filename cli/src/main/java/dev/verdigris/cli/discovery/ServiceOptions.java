package dev.verdigris.cli.discovery;

import dev.verdigris.admin.FieldWriter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `service register` that define an instance and its check.
final class ServiceOptions {
  private static final String DEFAULT_INTERVAL = "10s";

  /// The start of an error message about a field that has an option of the same name.
  private static final Pattern FIELD =
      Pattern.compile(
          "^(?:Check\\.)?(Name|ID|Address|Port|HTTP|TCP|GRPC|TTL|Interval|Timeout)(?= )");

  @Option(names = "--name", paramLabel = "NAME", description = "Name of the service.")
  private @Nullable String name;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = "ID of the instance (default: the name).")
  private @Nullable String id;

  @Option(
      names = "--address",
      paramLabel = "HOST",
      description = "Address of the instance (default: the node's).")
  private @Nullable String address;

  @Option(names = "--port", paramLabel = "PORT", description = "Port of the instance.")
  private @Nullable Integer port;

  @Option(names = "--tag", paramLabel = "TAG", description = "A tag. May be repeated.")
  private @Nullable List<String> tags;

  @Option(names = "--meta", paramLabel = "KEY=VALUE", description = "Metadata. May be repeated.")
  private @Nullable Map<String, String> meta;

  @Option(names = "--http", paramLabel = "URL", description = "Check the instance with HTTP GET.")
  private @Nullable String http;

  @Option(
      names = "--tcp",
      paramLabel = "HOST:PORT",
      description = "Check that it accepts connections.")
  private @Nullable String tcp;

  @Option(
      names = "--grpc",
      paramLabel = "HOST:PORT",
      description = "Check it with the gRPC health protocol.")
  private @Nullable String grpc;

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      description = "Expect a heartbeat within this time, such as 30s.")
  private @Nullable String ttl;

  @Option(
      names = "--interval",
      paramLabel = "DURATION",
      description = "Time between probes (default: " + DEFAULT_INTERVAL + ").")
  private @Nullable String interval;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      description = "Timeout of a probe (default: 10s).")
  private @Nullable String timeout;

  boolean hasName() {
    return name != null;
  }

  boolean isEmpty() {
    return toJson().isEmpty();
  }

  /// Returns the definition, which is empty if no option was given.
  Map<String, @Nullable Object> toJson() {
    return FieldWriter.object(this::writeService);
  }

  private void writeService(FieldWriter json) {
    json.putIfPresent("name", name);
    json.putIfPresent("id", id);
    json.putIfPresent("address", address);
    json.putIfPresent("port", port);
    json.putIfPresent("tags", tags);
    json.putIfPresent("meta", meta);
    Map<String, @Nullable Object> check = FieldWriter.object(this::writeCheck);
    json.putIfPresent("check", check.isEmpty() ? null : check);
  }

  private void writeCheck(FieldWriter json) {
    boolean isPeriodic = http != null || tcp != null || grpc != null;
    json.putIfPresent("http", http);
    json.putIfPresent("tcp", tcp);
    json.putIfPresent("grpc", grpc);
    json.putIfPresent("interval", interval == null && isPeriodic ? DEFAULT_INTERVAL : interval);
    json.putIfPresent("ttl", ttl);
    json.putIfPresent("timeout", timeout);
  }

  /// Replaces the field in an error message about the result of [#toJson] with its option.
  static String withOptionName(String message) {
    return FIELD
        .matcher(message)
        .replaceFirst(field -> "--" + field.group(1).toLowerCase(Locale.ROOT));
  }
}
