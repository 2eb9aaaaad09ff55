package dev.verdigris.discovery.model;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// The regions to which a service may fail over.
///
/// @param isAny whether it may use every region, nearest first
/// @param regions otherwise the lowercase names of those that it may use, in order
public record FailoverPolicy(boolean isAny, List<String> regions) {
  public static final FailoverPolicy NONE = new FailoverPolicy(false, List.of());
  public static final FailoverPolicy ANY = new FailoverPolicy(true, List.of());

  /// @param text a value of [Service#FAILOVER_KEY]
  public static FailoverPolicy parse(String text) {
    return switch (text) {
      case "true" -> ANY;
      case "false", "" -> NONE;
      default ->
          new FailoverPolicy(
              false,
              Stream.of(text.toLowerCase(Locale.ROOT).split("[,\\s]+"))
                  .filter(name -> !name.isEmpty())
                  .distinct()
                  .toList());
    };
  }

  /// Returns the policy of a service with the instances' values. A region must be in every list, so
  /// that a restriction holds from the first instance of a deployment on.
  public static FailoverPolicy of(Collection<String> texts) {
    List<String> common = null;
    for (String text : texts) {
      List<String> listed = parse(text).regions;
      if (!listed.isEmpty()) {
        common = common == null ? listed : common.stream().filter(listed::contains).toList();
      }
    }
    if (common != null) {
      return new FailoverPolicy(false, common);
    }
    return texts.contains("true") ? ANY : NONE;
  }

  public boolean isNone() {
    return equals(NONE);
  }

  /// Returns what [#parse] accepts.
  public String text() {
    return isAny ? "true" : String.join(",", regions);
  }
}
