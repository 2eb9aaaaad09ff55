package dev.verdigris.live;

/// An insert, update or delete of one row of a stored result.
///
/// @param key see [ResultRow#key]
/// @param cells the new cells, or the last ones of a deleted row
record RowChange(EventJson.ChangeType type, long row, long key, byte[] cells) {}
