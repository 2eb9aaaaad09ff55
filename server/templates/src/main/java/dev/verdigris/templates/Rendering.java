package dev.verdigris.templates;

import dev.verdigris.client.Statement;
import java.util.Set;

/// The result of rendering a template.
///
/// @param isWritten whether the content changed; if not, the file was not touched
/// @param bytes the size of the file
/// @param queries the queries that the template executed
public record Rendering(boolean isWritten, int bytes, CommandEnd command, Set<Statement> queries) {
  public Rendering {
    queries = Set.copyOf(queries);
  }
}
