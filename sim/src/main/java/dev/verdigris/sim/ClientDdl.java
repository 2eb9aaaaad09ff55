package dev.verdigris.sim;

/// Whether simulated clients use DDL to manage replicated tables that no schema file defines.
public enum ClientDdl {
  /// Clients run no DDL.
  NONE,
  /// Clients create, alter and drop some tables. Others exist from the start, because creating all
  /// of them on every node would dominate the run time.
  PRECREATED_TABLES,
  /// Clients create every table that they use.
  NO_INITIAL_TABLES
}
