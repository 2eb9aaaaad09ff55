package dev.verdigris.schema;

import dev.verdigris.sqlite.ResultCode;
import org.jspecify.annotations.Nullable;

/// A schema that cannot be applied. Nothing was changed; the message says where, why, and what to
/// change. `docs/schema.md` lists the codes.
public final class SchemaRefused extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// What is wrong.
  public enum Code {
    /// A statement that SQLite cannot read.
    SYNTAX,
    /// Something else than tables and their indexes.
    UNSUPPORTED_STATEMENT,
    /// Two definitions of one name that differ.
    DEFINED_TWICE,
    /// An index that is both made and dropped.
    INDEX_MADE_AND_DROPPED,
    RESERVED_NAME,
    NAME_TOO_LONG,
    NO_PRIMARY_KEY,
    KEY_COLLATION,
    /// A key of more columns than can be told apart from the one before it.
    KEY_TOO_LONG,
    UNIQUE_CONSTRAINT,
    FOREIGN_KEY,
    /// A plain table of that name is there, and is not the same.
    TABLE_DIFFERS,
    /// A name that is there in other capitals.
    SPELLED_OTHERWISE,
    /// It would take data away, and was not told to.
    DESTRUCTIVE,
    /// A key that peers with the old one could not be told from.
    KEY_REPLACED,
    /// Rows that are there do not fit.
    ROWS_DO_NOT_FIT,
    /// A trigger that somebody has made would not work any more.
    TRIGGER_BREAKS,
    /// A file or folder of the schema that cannot be read.
    UNREADABLE
  }

  private final Code code;
  private final String problem;
  private final transient @Nullable SourceLocation place;
  private final int constraint;

  public SchemaRefused(Code code, String problem) {
    this(code, problem, null);
  }

  SchemaRefused(Code code, String problem, @Nullable SourceLocation place) {
    this(code, problem, place, ResultCode.CONSTRAINT);
  }

  /// @param constraint see [#constraint]
  SchemaRefused(Code code, String problem, @Nullable SourceLocation place, int constraint) {
    super((place == null ? "" : place + ": ") + problem);
    this.code = code;
    this.problem = problem;
    this.place = place;
    this.constraint = constraint;
  }

  /// The same, found at a place; a place that is known already stays.
  SchemaRefused at(@Nullable SourceLocation where) {
    return place != null ? this : new SchemaRefused(code, problem, where, constraint);
  }

  public Code code() {
    return code;
  }

  /// What SQLite's extended [ResultCode] is for rows that do not fit, as far as it is known.
  public int constraint() {
    return constraint;
  }

  /// Where it was found; null if it is nowhere in the schema.
  public @Nullable SourceLocation place() {
    return place;
  }

  /// What is wrong and what to change, without the place.
  public String problem() {
    return problem;
  }
}
