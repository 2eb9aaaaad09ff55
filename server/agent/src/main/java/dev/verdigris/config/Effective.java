package dev.verdigris.config;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.tomlj.Toml;

/// One key as it is in force.
///
/// @param key as the documents write it
/// @param value empty if nothing was set and there is no fixed default
/// @param origin where it comes from: a line of the file, a variable, an option, or `default`
/// @param isSecret whether it may not be shown
/// @param isLive whether a change is taken up while the node runs
public record Effective(
    String key, Optional<Object> value, String origin, boolean isSecret, boolean isLive) {
  private static final int ORIGIN_COLUMN = 48;

  static List<Effective> of(Values values) {
    var all = new ArrayList<Effective>();
    for (Key<?> key : Sections.KEYS) {
      for (Keys.Place place : values.places(key)) {
        all.add(
            new Effective(
                place.path(),
                values.find(key, place.name()).map(Object.class::cast),
                values.origin(place),
                key.is(Key.Trait.SECRET),
                key.is(Key.Trait.LIVE)));
      }
    }
    return List.copyOf(all);
  }

  /// As it would be written in the file, with where it comes from as a comment. What nobody has
  /// set is a comment as a whole: some defaults may only be written beside other keys. Secrets
  /// are not shown.
  public String toml() {
    if (value.isEmpty()) {
      return "# " + key + " is not set";
    }
    String line =
        isSecret
            ? "# " + key + " is set and not shown"
            : (origin.equals(Values.DEFAULT) ? "# " : "") + key + " = " + written(value.get());
    return String.format("%-" + ORIGIN_COLUMN + "s # %s", line, origin);
  }

  /// Keeps secrets out of logs.
  @Override
  public String toString() {
    return key + " = " + (isSecret ? "…" : value) + " (" + origin + ")";
  }

  static String written(Object value) {
    return switch (value) {
      case Boolean _, Number _ -> value.toString();
      case Duration duration -> String.valueOf(duration.toSeconds());
      case List<?> list ->
          list.stream().map(Effective::written).collect(Collectors.joining(", ", "[", "]"));
      case Enum<?> choice -> '"' + Types.written(choice) + '"';
      case InetSocketAddress address -> {
        String ip = address.getAddress().getHostAddress();
        yield '"' + (ip.contains(":") ? "[" + ip + "]" : ip) + ":" + address.getPort() + '"';
      }
      default -> '"' + Toml.tomlEscape(value.toString()).toString() + '"';
    };
  }
}
