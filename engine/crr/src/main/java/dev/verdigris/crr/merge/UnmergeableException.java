package dev.verdigris.crr.merge;

/// Thrown when a version cannot be merged into the local schema. Its writes so far must be rolled
/// back.
public final class UnmergeableException extends Exception {
  private static final long serialVersionUID = 1;

  private final boolean isUnknownName;

  UnmergeableException(String reason) {
    this(reason, false);
  }

  private UnmergeableException(String reason, boolean isUnknownName) {
    super(reason);
    this.isUnknownName = isUnknownName;
  }

  /// Creates an exception for an unknown table or column, which [UnknownSchemaRegistry#register]
  /// can fix.
  static UnmergeableException unknownName(String reason) {
    return new UnmergeableException(reason, true);
  }

  public boolean isUnknownName() {
    return isUnknownName;
  }

  public String reason() {
    return String.valueOf(getMessage());
  }
}
