package dev.verdigris.config;

import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Types;
import dev.verdigris.text.Secrets;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.tomlj.Toml;

/// The effective value of one configuration key.
///
/// @param key the path of the key, as the manual writes it
/// @param value empty if the key is not set and has no fixed default
/// @param origin where the value comes from: a line of the file, a variable, an option, or
///     `default`
/// @param isSecret whether the value must not be shown
/// @param isReloadable whether a change takes effect without a restart
public record EffectiveSetting(
    String key, Optional<Object> value, String origin, boolean isSecret, boolean isReloadable) {
  private static final int ORIGIN_COLUMN = 48;

  static List<EffectiveSetting> of(ConfigSchema schema, ParsedValues values) {
    var all = new ArrayList<EffectiveSetting>();
    for (Key<?> key : schema.keys()) {
      for (ConfigSchema.ResolvedKey place : values.instancesOf(key)) {
        all.add(
            new EffectiveSetting(
                place.path(),
                values.find(key, place.name()).map(Object.class::cast),
                values.origin(place),
                key.is(Key.Trait.SECRET),
                key.is(Key.Trait.RELOADABLE)));
      }
    }
    return List.copyOf(all);
  }

  /// Returns a line of TOML with the origin as a comment. Secrets are not shown. A default is
  /// commented out, because some defaults are valid only together with other keys.
  public String toml() {
    if (value.isEmpty()) {
      return "# " + key + " is not set";
    }
    String line =
        isSecret
            ? "# " + key + " is set and not shown"
            : (origin.equals(ParsedValues.DEFAULT) ? "# " : "")
                + key
                + " = "
                + literal(value.get());
    return String.format("%-" + ORIGIN_COLUMN + "s # %s", line, origin);
  }

  /// Omits secrets, so that they cannot reach a log.
  @Override
  public String toString() {
    return key
        + " = "
        + (isSecret ? "…" : Secrets.redactUrls(value.toString()))
        + " ("
        + origin
        + ")";
  }

  private static String literal(Object value) {
    return switch (value) {
      case Boolean _, Number _ -> value.toString();
      case Duration duration -> String.valueOf(duration.toSeconds());
      case List<?> list ->
          list.stream().map(EffectiveSetting::literal).collect(Collectors.joining(", ", "[", "]"));
      case Enum<?> choice -> '"' + Types.written(choice) + '"';
      case InetSocketAddress address -> Types.quoted(address);
      default -> '"' + Toml.tomlEscape(Secrets.redactUrls(value.toString())).toString() + '"';
    };
  }
}
