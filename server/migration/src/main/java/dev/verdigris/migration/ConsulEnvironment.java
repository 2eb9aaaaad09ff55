package dev.verdigris.migration;

import dev.verdigris.config.ConsulConfig;
import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.node.files.TextFile;
import dev.verdigris.node.files.TextFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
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
    ConsulConfig.Tls tls;
    if (configured != null && address == null) {
      address = configured.address();
      tls = configured.tls();
    } else {
      String url = Objects.requireNonNullElse(address, DEFAULT_ADDRESS).strip();
      address = url.replaceFirst("^https?://", "").replaceFirst("/$", "");
      boolean isSocket = address.startsWith(ConsulConfig.UNIX + "/");
      boolean isSecure = url.startsWith("https://") || isTrue(variables, "CONSUL_HTTP_SSL", false);
      if (!isSocket && !address.matches("([\\w.-]+|\\[[\\p{XDigit}:.]+]):\\d{1,5}")) {
        throw new MigrationException(
            "CONSUL_HTTP_ADDR must be a host and a port, as in "
                + DEFAULT_ADDRESS
                + ", or unix:///PATH");
      }
      tls = isSecure && !isSocket ? tls(variables) : null;
    }
    String auth = variables.get("CONSUL_HTTP_AUTH");
    String namespace = variables.get("CONSUL_NAMESPACE");
    String partition = variables.get("CONSUL_PARTITION");
    if (configured != null) {
      auth = auth == null ? configured.basicAuth() : auth;
      namespace = namespace == null ? configured.namespace() : namespace;
      partition = partition == null ? configured.partition() : partition;
    }
    return new ConsulConfig(
        true,
        address,
        tls,
        token,
        namespace,
        partition,
        null,
        null,
        List.of(),
        List.of(),
        ConsulConfig.Migration.NONE,
        auth == null || auth.contains(":") ? auth : auth + ":");
  }

  /// Accepts the spellings of Go's `ParseBool`.
  private static boolean isTrue(Map<String, String> variables, String name, boolean byDefault) {
    return switch (variables
        .getOrDefault(name, String.valueOf(byDefault))
        .toLowerCase(Locale.ROOT)) {
      case "1", "t", "true" -> true;
      case "0", "f", "false" -> false;
      default -> throw new MigrationException(name + " must be true or false");
    };
  }

  private static @Nullable String token(Map<String, String> variables) {
    Path file = path(variables, "CONSUL_HTTP_TOKEN_FILE");
    try {
      String token = file == null ? variables.get("CONSUL_HTTP_TOKEN") : TextFile.read(file);
      if (token != null && !token.strip().matches("[!-~]+")) {
        throw new MigrationException("the Consul token must be printable ASCII without spaces");
      }
      return token == null ? null : token.strip();
    } catch (TextFileException unreadable) {
      throw new MigrationException("CONSUL_HTTP_TOKEN_FILE: " + unreadable.getMessage());
    }
  }

  private static ConsulConfig.Tls tls(Map<String, String> variables) {
    Path certificate = path(variables, "CONSUL_CLIENT_CERT");
    Path key = path(variables, "CONSUL_CLIENT_KEY");
    if ((certificate == null) != (key == null)) {
      throw new MigrationException("set both CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY");
    }
    String name = variables.get("CONSUL_TLS_SERVER_NAME");
    return new ConsulConfig.Tls(
        path(variables, variables.containsKey("CONSUL_CACERT") ? "CONSUL_CACERT" : "CONSUL_CAPATH"),
        certificate == null || key == null ? null : new KeyFiles(certificate, key, null),
        name == null ? null : name.replaceFirst("^([^:]+):\\d+$", "$1"),
        !isTrue(variables, "CONSUL_HTTP_SSL_VERIFY", true));
  }

  private static @Nullable Path path(Map<String, String> variables, String name) {
    String value = variables.get(name);
    return value == null ? null : Path.of(value).toAbsolutePath();
  }
}
