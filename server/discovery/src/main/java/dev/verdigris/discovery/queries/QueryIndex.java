package dev.verdigris.discovery.queries;

import dev.verdigris.discovery.definition.DefinitionLimits;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The prepared queries at one time. Immutable. Names match in any case.
public final class QueryIndex {
  public static final QueryIndex EMPTY = new QueryIndex(List.of(), 1);

  private final Map<String, PreparedQuery> byId = new TreeMap<>();
  private final Map<String, PreparedQuery> byName = new HashMap<>();
  private final long index;

  /// @param queries oldest first. Of two with one name, which a partition allows, the later counts
  QueryIndex(List<PreparedQuery> queries, long index) {
    this.index = index;
    for (PreparedQuery each : queries) {
      byId.put(each.id(), each);
      if (!each.definition().name().isEmpty() || each.definition().template() != null) {
        byName.put(lowercase(each.definition().name()), each);
      }
    }
  }

  /// Returns the index for blocking queries.
  public long index() {
    return index;
  }

  /// Returns the queries, ordered by ID.
  public Collection<PreparedQuery> all() {
    return Collections.unmodifiableCollection(byId.values());
  }

  public @Nullable PreparedQuery withId(String id) {
    return byId.get(lowercase(id));
  }

  @Nullable PreparedQuery named(String name) {
    return byName.get(lowercase(name));
  }

  /// Returns the query with this ID or name, or else the template with the longest prefix of it,
  /// rendered. A template is not found by its ID.
  public @Nullable PreparedQuery resolve(String idOrName) {
    PreparedQuery found = withId(idOrName);
    if (found != null || idOrName.length() > DefinitionLimits.NAME_CHARS_MAX) {
      return found != null && found.definition().template() == null ? found : null;
    }
    for (int end = idOrName.length(); end >= 0; end--) {
      found = named(idOrName.substring(0, end));
      if (found != null && (end == idOrName.length() || found.definition().template() != null)) {
        return found.render(idOrName);
      }
    }
    return null;
  }

  private static String lowercase(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
