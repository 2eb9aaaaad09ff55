package dev.verdigris.node.storage;

import dev.verdigris.node.lifecycle.NodeException;
import dev.verdigris.node.settings.SchemaSettings;
import dev.verdigris.schema.Ddl;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaException;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.schema.SourceLocation;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.SchemaAdministration;
import dev.verdigris.store.SchemaResult;
import dev.verdigris.store.database.Replica;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Applies the schema files to the database at startup and on request. Thread-safe; the store
/// serializes schema changes.
public final class SchemaReconciler {
  /// Long, because applying a schema may import or rebuild large tables.
  static final Duration TIMEOUT = Duration.ofMinutes(10);

  private static final System.Logger LOG = System.getLogger(SchemaReconciler.class.getName());

  private final SchemaAdministration store;
  private final boolean strict;
  private final List<SchemaText> builtIn;
  private volatile List<Path> paths;
  private volatile Ddl ddl;
  private final AtomicReference<@Nullable SchemaException> rejection = new AtomicReference<>();
  private volatile Map<String, SourceLocation> tableLocations = Map.of();

  public SchemaReconciler(SchemaAdministration store, SchemaSettings settings) {
    this.store = store;
    this.paths = settings.paths();
    this.ddl = settings.ddl();
    this.strict = settings.strict();
    this.builtIn = settings.builtIn();
  }

  /// Switches to the schema paths and the DDL mode in `settings`.
  public void reconfigure(SchemaSettings settings) {
    paths = settings.paths();
    ddl = settings.ddl();
  }

  /// Returns how DDL statements from clients are handled.
  public Ddl ddl() {
    return ddl;
  }

  /// The result of applying the schema files.
  ///
  /// @param result null if there are no files
  public record Applied(@Nullable SchemaResult result, List<String> unreadable) {}

  public List<Path> paths() {
    return paths;
  }

  /// Returns where each table is defined, by table name.
  public Map<String, SourceLocation> tableLocations() {
    return tableLocations;
  }

  /// Returns why the last attempt was rejected, leaving an older schema in effect, or null if it
  /// succeeded.
  public @Nullable SchemaException rejection() {
    return rejection.get();
  }

  /// Applies the schema files at startup. If they are rejected, the stored schema remains in
  /// effect.
  ///
  /// @throws NodeException in strict mode, if the schema is rejected or a file is unreadable
  public void start() throws NodeException {
    try {
      Applied applied = apply(Permission.ADDITIVE);
      if (strict && !applied.unreadable().isEmpty()) {
        throw new NodeException(
            unreadableFilesError(applied.unreadable()).getMessage()
                + "; the node cannot start because db.schema_strict is set");
      }
    } catch (SchemaException rejected) {
      if (strict) {
        throw new NodeException(
            "schema rejected: "
                + rejected.getMessage()
                + "; the node cannot start because db.schema_strict is set",
            rejected);
      }
      applyBuiltIn();
    }
  }

  /// Creates the built-in tables although the schema files are rejected.
  private void applyBuiltIn() throws NodeException {
    try {
      if (!builtIn.isEmpty()) {
        store.applySchema(Deadline.after(TIMEOUT), builtIn, Permission.ADDITIVE);
      }
    } catch (SchemaException rejected) {
      throw new NodeException(
          "cannot create the built-in tables: " + rejected.getMessage(), rejected);
    }
  }

  private List<SchemaText> withBuiltIn(SchemaFiles files) {
    return Stream.concat(builtIn.stream(), files.texts().stream()).toList();
  }

  /// Rereads the schema files and applies them.
  ///
  /// @throws SchemaException if the schema is rejected; nothing has been changed
  public Applied apply(Permission permission) {
    SchemaFiles files = SchemaFiles.read(paths);
    try {
      files
          .unreadable()
          .forEach(path -> LOG.log(Level.WARNING, "skipped a schema file reason={0}", path));
      if (permission == Permission.DESTRUCTIVE) {
        requireAllFiles(files);
      }
      SchemaResult result =
          store.applySchema(Deadline.after(TIMEOUT), withBuiltIn(files), permission);
      tableLocations = result.outcome().locations();
      store.setDdlMode(
          Deadline.after(TIMEOUT), files.unreadable().isEmpty() ? ddl : fallbackDdlMode());
      result = files.texts().isEmpty() ? null : result;
      if (result != null) {
        LOG.log(Level.INFO, "schema applied changed={0}", result.changed());
      }
      rejection.set(null);
      return new Applied(result, files.unreadable());
    } catch (SchemaException rejected) {
      rejection.set(rejected);
      if (permission == Permission.ADDITIVE) {
        store.setDdlMode(Deadline.after(TIMEOUT), fallbackDdlMode());
      }
      LOG.log(
          Level.ERROR,
          "schema rejected; the previous schema remains in effect code={0}" + " problem={1}",
          rejected.code(),
          rejected.getMessage());
      throw rejected;
    }
  }

  /// Applies the schema files to a replica that will replace the store's database.
  ///
  /// @throws SchemaException if they cannot be applied, or if the replica has tables that this node
  ///     would not have
  public void applyTo(Replica replica) {
    SchemaFiles files = SchemaFiles.read(paths);
    if (!files.unreadable().isEmpty()) {
      throw unreadableFilesError(files.unreadable());
    }
    List<String> undeclared =
        replica.applySchema(withBuiltIn(files), Permission.ADDITIVE).outcome().omittedTables();
    if (ddl != Ddl.CLUSTER && !undeclared.isEmpty()) {
      throw new SchemaException(
          SchemaException.Code.DESTRUCTIVE,
          "the snapshot has tables that no local schema file defines: "
              + String.join(", ", undeclared));
    }
  }

  /// Returns the DDL mode to use while the schema files are unusable. It is then unknown which
  /// tables the files define, so replicated DDL is rejected.
  private Ddl fallbackDdlMode() {
    return ddl == Ddl.CLUSTER ? Ddl.REFUSE : ddl;
  }

  /// A destructive change drops every table that the files do not define, so no file may be
  /// missing.
  private static void requireAllFiles(SchemaFiles files) {
    if (!files.unreadable().isEmpty()) {
      throw unreadableFilesError(files.unreadable());
    }
    if (files.texts().isEmpty()) {
      throw new SchemaException(
          SchemaException.Code.UNREADABLE,
          "there are no schema files, so all tables would be dropped; list the files in"
              + " db.schema_paths");
    }
  }

  private static SchemaException unreadableFilesError(List<String> paths) {
    return new SchemaException(
        SchemaException.Code.UNREADABLE,
        "schema files cannot be read: "
            + String.join("; ", paths)
            + ". Fix them, or remove them from db.schema_paths");
  }
}
