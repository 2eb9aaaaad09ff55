package dev.verdigris.schema;

import dev.verdigris.sqlite.ResultCode;
import org.jspecify.annotations.Nullable;

/// Thrown when a schema cannot be applied. Nothing was changed. The message gives the location, the
/// reason and the remedy. `docs/reference/schema.md` lists the codes.
public final class SchemaException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// The kind of error. The names appear in logs and JSON output.
  public enum Code {
    /// SQLite cannot parse a statement.
    SYNTAX,
    /// A statement defines something other than a table or index.
    UNSUPPORTED_STATEMENT,
    /// One name has two different definitions.
    DEFINED_TWICE,
    /// The schema both creates and drops an index.
    INDEX_MADE_AND_DROPPED,
    RESERVED_NAME,
    NAME_TOO_LONG,
    NO_PRIMARY_KEY,
    KEY_COLLATION,
    /// The key has too many columns for the trigger that captures key changes.
    KEY_TOO_LONG,
    UNIQUE_CONSTRAINT,
    FOREIGN_KEY,
    /// A local table with the same name has a different definition.
    TABLE_DIFFERS,
    /// A name differs from an existing one only in case.
    SPELLED_OTHERWISE,
    /// The change would remove data, and destructive changes were not allowed.
    DESTRUCTIVE,
    /// Peers could not distinguish values of the new key from those of the old one.
    KEY_REPLACED,
    /// Existing rows violate the new definition.
    ROWS_DO_NOT_FIT,
    /// A user-defined trigger would stop working.
    TRIGGER_BREAKS,
    /// A schema file or directory cannot be read.
    UNREADABLE
  }

  private final Code code;
  private final String problem;
  private final transient @Nullable SourceLocation location;
  private final int constraint;

  public SchemaException(Code code, String problem) {
    this(code, problem, null);
  }

  SchemaException(Code code, String problem, @Nullable SourceLocation location) {
    this(code, problem, location, ResultCode.CONSTRAINT);
  }

  /// Creates an exception for rows that violate a constraint.
  ///
  /// @param constraint see [#constraint]
  SchemaException(Code code, String problem, @Nullable SourceLocation location, int constraint) {
    super((location == null ? "" : location + ": ") + problem);
    this.code = code;
    this.problem = problem;
    this.location = location;
    this.constraint = constraint;
  }

  /// Returns this error with the given location, unless it already has one.
  SchemaException at(@Nullable SourceLocation fallbackLocation) {
    return location != null
        ? this
        : new SchemaException(code, problem, fallbackLocation, constraint);
  }

  public Code code() {
    return code;
  }

  /// Returns SQLite's extended [ResultCode] for the violated constraint, or the generic one if
  /// unknown.
  public int constraint() {
    return constraint;
  }

  /// Returns the location of the error, or null if it is not tied to a statement of the schema.
  public @Nullable SourceLocation location() {
    return location;
  }

  /// Returns the reason and the remedy, without the location.
  public String problem() {
    return problem;
  }
}
