package dev.verdigris.cli.consul;

import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.config.ConsulConfig;
import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.node.files.TextFile;
import dev.verdigris.node.files.TextFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Finds the local Consul agent through the variables that the `consul` command reads.
final class ConsulEnvironment {
  private static final String DEFAULT_ADDRESS = "127.0.0.1:8500";

  private ConsulEnvironment() {}

  /// @param configured the node's `[consul]`, which supplies what the variables do not; null if none
  static ConsulConfig read(Map<String, String> environment, @Nullable ConsulConfig configured) {
    var variables = new HashMap<>(environment);
    variables.values().removeIf(String::isBlank);
    String token = token(variables);
    String address = variables.get("CONSUL_HTTP_ADDR");
    if (configured != null && token == null) {
      token = configured.token();
    }
    if (configured != null && address == null) {
      return settings(configured.address(), configured.tls(), token);
    }
    String url = Objects.requireNonNullElse(address, DEFAULT_ADDRESS).strip();
    boolean isSecure =
        url.startsWith("https://")
            || List.of("true", "1").contains(variables.getOrDefault("CONSUL_HTTP_SSL", ""));
    String hostAndPort = url.replaceFirst("^https?://", "").replaceFirst("/$", "");
    if (!hostAndPort.matches("([\\w.-]+|\\[[\\p{XDigit}:.]+]):\\d{1,5}")) {
      throw new CommandFailedException(
          "CONSUL_HTTP_ADDR must be a host and a port, as in " + DEFAULT_ADDRESS);
    }
    return settings(hostAndPort, isSecure ? tls(variables) : null, token);
  }

  private static ConsulConfig settings(
      String address, ConsulConfig.@Nullable Tls tls, @Nullable String token) {
    return new ConsulConfig(
        true, address, tls, token, null, null, null, null, List.of(), List.of());
  }

  private static @Nullable String token(Map<String, String> variables) {
    Path file = path(variables, "CONSUL_HTTP_TOKEN_FILE");
    try {
      String token = file == null ? variables.get("CONSUL_HTTP_TOKEN") : TextFile.read(file);
      if (token != null && !token.strip().matches("[!-~]+")) {
        throw new CommandFailedException("the Consul token must be printable ASCII without spaces");
      }
      return token == null ? null : token.strip();
    } catch (TextFileException unreadable) {
      throw new CommandFailedException("CONSUL_HTTP_TOKEN_FILE: " + unreadable.getMessage());
    }
  }

  private static ConsulConfig.Tls tls(Map<String, String> variables) {
    Path certificate = path(variables, "CONSUL_CLIENT_CERT");
    Path key = path(variables, "CONSUL_CLIENT_KEY");
    return new ConsulConfig.Tls(
        path(variables, "CONSUL_CACERT"),
        certificate == null || key == null ? null : new KeyFiles(certificate, key, null));
  }

  private static @Nullable Path path(Map<String, String> variables, String name) {
    String value = variables.get(name);
    return value == null ? null : Path.of(value).toAbsolutePath();
  }
}
