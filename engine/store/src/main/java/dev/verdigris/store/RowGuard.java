package dev.verdigris.store;

import java.util.List;

/// Rows that one client may not change, in tables that it may otherwise write.
///
/// @param user identifies the client in error messages
/// @param tables the replicated tables whose first key column is the owner of a row
/// @param ownersQuery returns the owners whose rows are protected. They match in any case
/// @param closedTables the replicated tables in which all rows are protected
/// @param requirement what the client would need, for error messages
public record RowGuard(
    String user,
    List<String> tables,
    String ownersQuery,
    List<String> closedTables,
    String requirement) {}
