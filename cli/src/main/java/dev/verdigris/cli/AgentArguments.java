package dev.verdigris.cli;

import dev.verdigris.cli.agent.NodeLauncher;
import dev.verdigris.cli.support.ApiAddress;
import dev.verdigris.cli.support.CliEnvironment;
import dev.verdigris.cli.support.Target;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses simple `verdigris agent` command lines without picocli, so that a node starts sooner.
final class AgentArguments {
  private static final String COMMAND = "agent";

  /// Arguments that take no value.
  private static final Set<String> FLAGS =
      Set.of(COMMAND, "--corrosion-compat", "--dev", "--gateway", "--until-eof");

  private static final Map<String, String> VALUE_OPTIONS =
      Map.of(
          "-c",
          "--config",
          "--config",
          "--config",
          "--api-addr",
          "--api-addr",
          "--db-path",
          "--db-path",
          "--admin-path",
          "--admin-path",
          "--log-level",
          "--log-level");

  /// Options that are specific to `agent` and must therefore follow it.
  private static final Set<String> AGENT_OPTIONS = Set.of("--dev", "--until-eof", "--log-level");

  private AgentArguments() {}

  /// Parses a command line that unambiguously starts a node. Initializing picocli would delay
  /// startup by about 200 ms, so it handles only the other cases, including errors and requests for
  /// help.
  ///
  /// @return the node to start, or null if picocli must parse the arguments
  static @Nullable NodeLauncher parse(String... arguments) {
    Map<String, String> options = parseOptions(arguments);
    boolean dev = options.containsKey("--dev");
    if (!options.containsKey(COMMAND) || dev && options.containsKey("--config")) {
      return null;
    }
    try {
      String api = options.get("--api-addr");
      Path config = path(options.get("--config"));
      var target =
          new Target(
              CliEnvironment.current(),
              options.containsKey("--gateway") ? Main.gatewayConfig(config) : config,
              api == null ? null : ApiAddress.parse(api),
              path(options.get("--db-path")),
              path(options.get("--admin-path")));
      return new NodeLauncher(
          target,
          dev,
          options.containsKey("--until-eof"),
          options.get("--log-level"),
          options.containsKey("--corrosion-compat"));
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  /// @return the option values by long option name; empty if any argument requires picocli
  private static Map<String, String> parseOptions(String... arguments) {
    var options = new HashMap<String, String>();
    for (int i = 0; i < arguments.length; i++) {
      String argument = arguments[i];
      int equals = argument.startsWith("--") ? argument.indexOf('=') : -1;
      String option = VALUE_OPTIONS.get(equals < 0 ? argument : argument.substring(0, equals));
      String value = "";
      if (option != null) {
        value =
            equals >= 0
                ? argument.substring(equals + 1)
                : ++i < arguments.length ? arguments[i] : "";
      }
      String name = option == null ? argument : option;
      boolean isSimple =
          (option == null ? FLAGS.contains(argument) : isSimpleValue(value))
              && (options.containsKey(COMMAND) || !AGENT_OPTIONS.contains(name));
      if (!isSimple || options.put(name, value) != null) {
        return Map.of();
      }
    }
    return options;
  }

  /// Returns whether picocli would also treat `value` as an option value and leave it unchanged.
  private static boolean isSimpleValue(String value) {
    return !value.isEmpty()
        && !value.startsWith("-")
        && !value.startsWith("\"")
        && !Commands.ALL.containsKey(value);
  }

  private static @Nullable Path path(@Nullable String text) {
    return text == null ? null : Path.of(text);
  }
}
