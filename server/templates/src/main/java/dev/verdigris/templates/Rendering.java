package dev.verdigris.templates;

import dev.verdigris.client.Statement;
import java.util.Set;

/// What became of a template.
///
/// @param isWritten whether the file has got another content; if not, it was left alone
/// @param bytes of the file
/// @param queries whose rows it shows
public record Rendering(boolean isWritten, int bytes, CommandEnd command, Set<Statement> queries) {
  public Rendering {
    queries = Set.copyOf(queries);
  }
}
