package dev.verdigris.live.plan;

/// A query for rows of a result, with what tells them apart.
///
/// @param sql returns for each row its identity and then its cells
/// @param identityColumns how many leading columns are the identity: a row that keeps it has been
///     updated. Zero if the cells are all there is: a row that differs is then another row
public record Rows(String sql, int identityColumns) {}
