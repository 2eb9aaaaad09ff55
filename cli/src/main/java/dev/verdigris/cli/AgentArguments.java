package dev.verdigris.cli;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses simple `verdigris agent` command lines without picocli, so that a node starts sooner.
final class AgentArguments {
  private static final String COMMAND = "agent";

  /// Arguments that take no value. `--corrosion-compat` is accepted but has no effect on a node.
  private static final Set<String> WORDS =
      Set.of(COMMAND, "--corrosion-compat", "--dev", "--until-eof");

  private static final Map<String, String> WITH_VALUE =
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
  private static final Set<String> OWN = Set.of("--dev", "--until-eof", "--log-level");

  private AgentArguments() {}

  /// Parses a command line that unambiguously starts a node. Initializing picocli would delay
  /// startup by about 200 ms, so it handles only the other cases, including errors and requests for
  /// help.
  ///
  /// @return the node to start, or null if picocli must parse the arguments
  static @Nullable NodeStart read(String... arguments) {
    Map<String, String> given = words(arguments);
    boolean dev = given.containsKey("--dev");
    if (!given.containsKey(COMMAND) || dev && given.containsKey("--config")) {
      return null;
    }
    try {
      String api = given.get("--api-addr");
      var target =
          new Target(
              CliEnvironment.current(),
              path(given.get("--config")),
              api == null ? null : ApiAddress.parse(api),
              path(given.get("--db-path")),
              path(given.get("--admin-path")));
      return new NodeStart(target, dev, given.containsKey("--until-eof"), given.get("--log-level"));
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  /// @return the option values by long option name; empty if any argument requires picocli
  private static Map<String, String> words(String... arguments) {
    var given = new HashMap<String, String>();
    for (int i = 0; i < arguments.length; i++) {
      String word = arguments[i];
      int equals = word.startsWith("--") ? word.indexOf('=') : -1;
      String option = WITH_VALUE.get(equals < 0 ? word : word.substring(0, equals));
      String value = "";
      if (option != null) {
        value =
            equals >= 0 ? word.substring(equals + 1) : ++i < arguments.length ? arguments[i] : "";
      }
      String name = option == null ? word : option;
      boolean isPlain =
          (option == null ? WORDS.contains(word) : isPlain(value))
              && (given.containsKey(COMMAND) || !OWN.contains(name));
      if (!isPlain || given.put(name, value) != null) {
        return Map.of();
      }
    }
    return given;
  }

  /// Returns whether picocli would also treat `value` as an option value and leave it unchanged.
  private static boolean isPlain(String value) {
    return !value.isEmpty()
        && !value.startsWith("-")
        && !value.startsWith("\"")
        && !Commands.ALL.containsKey(value);
  }

  private static @Nullable Path path(@Nullable String text) {
    return text == null ? null : Path.of(text);
  }

}
