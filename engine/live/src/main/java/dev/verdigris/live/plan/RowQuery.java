package dev.verdigris.live.plan;

/// A query for result rows and their identities.
///
/// @param sql returns the identity of each row, followed by its cells and the hidden columns of `order`
/// @param identityColumns the number of leading columns that form the identity. A changed row with
///     the same identity is an update. If zero, the cells are the identity, and a changed row is a
///     different row
public record RowQuery(String sql, int identityColumns, RowOrder order) {
  public RowQuery(String sql, int identityColumns) {
    this(sql, identityColumns, new RowOrder.None());
  }

  RowQuery withOrder(RowOrder changed) {
    return new RowQuery(sql, identityColumns, changed);
  }
}
