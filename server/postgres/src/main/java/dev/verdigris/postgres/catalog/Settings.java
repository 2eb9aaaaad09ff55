package dev.verdigris.postgres.catalog;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The settings in `pg_settings` and their default values.
public final class Settings {
  /// The PostgreSQL version reported to clients, which choose their catalog queries by it.
  public static final String SERVER_VERSION = "14.0";

  static final String VERSION = "PostgreSQL " + SERVER_VERSION + " (Verdigris)";

  private static final int NAME = 0;
  private static final int RESET_VALUE = 13;

  private static final Map<String, String> DEFAULTS = new HashMap<>();

  static {
    for (@Nullable String[] row : StaticCatalogData.INSTANCE.relation("pg_settings").rows()) {
      DEFAULTS.put(
          String.valueOf(row[NAME]).toLowerCase(Locale.ROOT), String.valueOf(row[RESET_VALUE]));
    }
  }

  private Settings() {}

  /// @param name the lowercase name
  /// @return null if there is no such setting
  public static @Nullable String defaultValue(String name) {
    return DEFAULTS.get(name);
  }
}
