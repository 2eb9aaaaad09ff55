package dev.verdigris.discovery.queries;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Lookup;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.QueryDefinition;
import dev.verdigris.discovery.model.Instance;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A stored query.
///
/// @param writtenMicros the Unix time of its last write
/// @param pattern the regular expression of a template
public record PreparedQuery(
    String id, long writtenMicros, QueryDefinition definition, @Nullable Pattern pattern) {
  /// RE2J expands counted repetitions, so nested ones could exhaust the memory.
  private static final Pattern REPETITION = Pattern.compile("\\{(?:\\d*,)?(\\d{1,4}),?\\}");

  private static final int REPETITIONS_MAX = 1000;

  static PreparedQuery of(String id, long writtenMicros, QueryDefinition definition)
      throws InvalidDefinitionException {
    QueryDefinition.Template template = definition.template();
    if (template == null || template.regexp().isEmpty()) {
      return new PreparedQuery(id, writtenMicros, definition, null);
    }
    double copies = 1;
    for (Matcher each = REPETITION.matcher(template.regexp()); each.find(); ) {
      copies *= Math.max(1, Integer.parseInt(each.group(1)));
    }
    if (copies > REPETITIONS_MAX) {
      throw new InvalidDefinitionException(
          "the counts in Template.Regexp multiply to more than "
              + REPETITIONS_MAX
              + "; use + instead");
    }
    try {
      return new PreparedQuery(id, writtenMicros, definition, Pattern.compile(template.regexp()));
    } catch (PatternSyntaxException invalid) {
      throw new InvalidDefinitionException("Template.Regexp is invalid: " + invalid.getMessage());
    }
  }

  /// Returns what this query means under a name.
  PreparedQuery render(String name) {
    var groups = new ArrayList<String>();
    Matcher found = pattern == null ? null : pattern.matcher(name);
    if (found != null && found.find()) {
      for (int i = 0; i <= found.groupCount(); i++) {
        groups.add(Objects.requireNonNullElse(found.group(i), ""));
      }
    }
    return new PreparedQuery(id, writtenMicros, definition.render(name, groups), pattern);
  }

  /// Returns the instances that the query selects, with its own failover in place of the service's.
  ///
  /// @param visible the instances that the caller may see
  public List<Instance> execute(Catalog catalog, Lookup lookup, Predicate<Instance> visible) {
    QueryDefinition.Selection selection = definition.service();
    return lookup
        .rank(
            catalog.service(selection.service()),
            selection.onlyPassing(),
            visible.and(selection::matches),
            selection.nearest(),
            selection.datacenters(),
            selection.ignoredChecks())
        .instances();
  }

  /// Returns the instances that the query selects in one datacenter, without failover.
  public List<Instance> executeIn(Catalog catalog, String datacenter) {
    QueryDefinition.Selection selection = definition.service();
    return catalog
        .service(selection.service())
        .without(selection.ignoredChecks())
        .available(datacenter, selection.onlyPassing(), selection::matches);
  }

  /// Returns whether a value of `Near` means this node, the only one whose distances it knows.
  public static boolean isThisNode(String near, Catalog catalog) {
    return near.equals("_agent")
        || near.equals("_ip")
        || near.equalsIgnoreCase(catalog.localNode().name());
  }
}
