package dev.verdigris.sim;

/// What clients of a run do with the tables of the cluster, which no files define.
public enum ClientsTables {
  /// Nothing.
  NONE,
  /// They make, change and drop some, and find others that are there from the beginning: to make
  /// all of them on all nodes takes most of the time of a run.
  MADE,
  /// They make all that they use.
  UNMADE
}
