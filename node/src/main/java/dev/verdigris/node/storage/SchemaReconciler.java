package dev.verdigris.node.storage;

import dev.verdigris.node.lifecycle.NodeException;
import dev.verdigris.node.settings.SchemaSettings;
import dev.verdigris.schema.Ddl;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaRefused;
import dev.verdigris.schema.SourceLocation;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.Replica;
import dev.verdigris.store.SchemaAdministration;
import dev.verdigris.store.SchemaResult;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Keeps the database's schema as the files say, at the start and whenever it is asked to. Safe for
/// any thread; the store does one schema after the other.
public final class SchemaReconciler {
  /// A schema may adopt tables that are full already, or make them anew.
  static final Duration TIMEOUT = Duration.ofMinutes(10);

  private static final System.Logger LOG = System.getLogger(SchemaReconciler.class.getName());

  private final SchemaAdministration store;
  private final boolean strict;
  private volatile List<Path> paths;
  private volatile Ddl ddl;
  private final AtomicReference<@Nullable SchemaRefused> refusal = new AtomicReference<>();
  private volatile Map<String, SourceLocation> places = Map.of();

  public SchemaReconciler(SchemaAdministration store, SchemaSettings settings) {
    this.store = store;
    this.paths = settings.paths();
    this.ddl = settings.ddl();
    this.strict = settings.strict();
  }

  /// From now on the files are those that `settings` names.
  public void use(SchemaSettings settings) {
    paths = settings.paths();
    ddl = settings.ddl();
  }

  /// What clients' statements do that change tables.
  public Ddl ddl() {
    return ddl;
  }

  /// What became of the files.
  ///
  /// @param result null if there are no files
  public record Applied(@Nullable SchemaResult result, List<String> unreadable) {}

  public List<Path> paths() {
    return paths;
  }

  /// Where the files define tables, by their names.
  public Map<String, SourceLocation> places() {
    return places;
  }

  /// Why the files were last refused, so that an older schema is in force; null if they were not.
  public @Nullable SchemaRefused refusal() {
    return refusal.get();
  }

  /// Applies the files as the node starts. One that is refused leaves the schema that is stored.
  ///
  /// @throws NodeException if it is refused and the node is not to start then
  public void start() throws NodeException {
    try {
      Applied applied = apply(Permission.ADDITIVE);
      if (strict && !applied.unreadable().isEmpty()) {
        throw new NodeException(
            unreadable(applied.unreadable()).getMessage()
                + "; db.schema_strict is set, so the node does not start");
      }
    } catch (SchemaRefused refused) {
      if (strict) {
        throw new NodeException(
            "schema refused: "
                + refused.getMessage()
                + "; db.schema_strict is set, so the node does not start",
            refused);
      }
    }
  }

  /// Reads the files again and applies them.
  ///
  /// @throws SchemaRefused if that is not possible; nothing was changed
  public Applied apply(Permission permission) {
    SchemaFiles files = SchemaFiles.read(paths);
    try {
      files.unreadable().forEach(path -> LOG.log(Level.WARNING, "schema file left out: {0}", path));
      if (permission == Permission.DESTRUCTIVE) {
        requireAll(files);
      }
      SchemaResult result = store.applySchema(Deadline.after(TIMEOUT), files.texts(), permission);
      places = result.outcome().places();
      store.govern(Deadline.after(TIMEOUT), files.unreadable().isEmpty() ? ddl : unknown());
      result = files.texts().isEmpty() ? null : result;
      if (result != null) {
        LOG.log(Level.INFO, "schema applied changed={0}", result.changed());
      }
      refusal.set(null);
      return new Applied(result, files.unreadable());
    } catch (SchemaRefused refused) {
      refusal.set(refused);
      if (permission == Permission.ADDITIVE) {
        store.govern(Deadline.after(TIMEOUT), unknown());
      }
      LOG.log(
          Level.ERROR,
          "schema refused, the one before stays in force code={0}" + " problem={1}",
          refused.code(),
          refused.getMessage());
      throw refused;
    }
  }

  /// Makes a replica what the files say that is to take the place of the store's.
  ///
  /// @throws SchemaRefused if it cannot be, or if it has tables that this node would not have
  public void fit(Replica replica) {
    SchemaFiles files = SchemaFiles.read(paths);
    if (!files.unreadable().isEmpty()) {
      throw unreadable(files.unreadable());
    }
    List<String> unnamed =
        replica.applySchema(files.texts(), Permission.ADDITIVE).outcome().unnamed();
    if (ddl != Ddl.CLUSTER && !unnamed.isEmpty()) {
      throw new SchemaRefused(
          SchemaRefused.Code.DESTRUCTIVE,
          "no schema file here names its tables " + String.join(", ", unnamed));
    }
  }

  /// While it is not known what the files define, nobody can tell what is left to clients.
  private Ddl unknown() {
    return ddl == Ddl.CLUSTER ? Ddl.REFUSE : ddl;
  }

  /// What is not named is dropped, so nothing may be unnamed by mistake.
  private static void requireAll(SchemaFiles files) {
    if (!files.unreadable().isEmpty()) {
      throw unreadable(files.unreadable());
    }
    if (files.texts().isEmpty()) {
      throw new SchemaRefused(
          SchemaRefused.Code.UNREADABLE,
          "there are no schema files, so "
              + "all tables would be dropped; name them in db.schema_paths");
    }
  }

  private static SchemaRefused unreadable(List<String> paths) {
    return new SchemaRefused(
        SchemaRefused.Code.UNREADABLE,
        "schema files cannot be read: "
            + String.join("; ", paths)
            + ". Mend them, or take them out of db.schema_paths");
  }
}
