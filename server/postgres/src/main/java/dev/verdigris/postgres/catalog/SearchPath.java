package dev.verdigris.postgres.catalog;

import java.util.Arrays;

/// A session's `search_path`, which determines whether printed names include their schema.
record SearchPath(SessionInfo session) {
  Style style(boolean pretty) {
    return Style.of(pretty, !hasPublic());
  }

  boolean hasPublic() {
    String path = session.setting("search_path");
    return path == null
        || Arrays.stream(path.split(","))
            .anyMatch(schema -> NameFunctions.parts(schema).contains(ObjectName.PUBLIC));
  }
}
