package dev.verdigris.templates;

import dev.verdigris.client.Statement;
import java.util.Set;

/// The result of running a template.
///
/// @param queries the queries that the template executed
record Rendering(Content content, Set<Statement> queries) {
  Rendering {
    queries = Set.copyOf(queries);
  }
}
