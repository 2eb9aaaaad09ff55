package dev.verdigris.postgres.catalog;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The settings in `pg_settings`, and what they are if a session does not say otherwise.
public final class Settings {
  /// The PostgreSQL that clients take us for: by it they choose what to ask.
  public static final String SERVER_VERSION = "14.0";

  static final String VERSION = "PostgreSQL " + SERVER_VERSION + " (Verdigris)";

  private static final int NAME = 0;
  private static final int RESET_VALUE = 13;

  private static final Map<String, String> PRESETS = new HashMap<>();

  static {
    for (@Nullable String[] row : StaticCatalogData.FACTS.relation("pg_settings").rows()) {
      PRESETS.put(
          String.valueOf(row[NAME]).toLowerCase(Locale.ROOT), String.valueOf(row[RESET_VALUE]));
    }
  }

  private Settings() {}

  /// @param name in small letters
  /// @return null if there is none
  public static @Nullable String preset(String name) {
    return PRESETS.get(name);
  }
}
