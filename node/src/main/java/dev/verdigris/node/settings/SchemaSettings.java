package dev.verdigris.node.settings;

import dev.verdigris.schema.Ddl;
import dev.verdigris.schema.SchemaText;
import java.nio.file.Path;
import java.util.List;

/// Where the schema of a node is defined.
///
/// @param paths schema files, or directories of `*.sql` files
/// @param strict whether a rejected or unreadable schema prevents the node from starting
/// @param ddl the effect of DDL statements from clients
/// @param builtIn tables that the host of the node defines, in addition to those in the files
public record SchemaSettings(List<Path> paths, boolean strict, Ddl ddl, List<SchemaText> builtIn) {
  public SchemaSettings {
    paths = List.copyOf(paths);
    builtIn = List.copyOf(builtIn);
  }

  public SchemaSettings(List<Path> paths, boolean strict, Ddl ddl) {
    this(paths, strict, ddl, List.of());
  }

  public SchemaSettings withBuiltIn(List<SchemaText> texts) {
    return new SchemaSettings(paths, strict, ddl, texts);
  }

  /// Returns the default settings for the given schema files.
  public static SchemaSettings of(List<Path> paths) {
    return new SchemaSettings(paths, false, defaultDdl(paths));
  }

  /// DDL is replicated by default only if there are no schema files to define the schema.
  public static Ddl defaultDdl(List<Path> paths) {
    return paths.isEmpty() ? Ddl.CLUSTER : Ddl.LOCAL;
  }
}
