package dev.verdigris.live.plan;

import java.util.List;
import java.util.SortedMap;

/// Describes how changes are computed for the results of one query template.
///
/// A result is divided into *partitions*. Each key of a partition selects one slice, such as the
/// rows derived from one table row, or one group. [Probe]s map written rows to the keys of the
/// slices that they may have changed. Comparing a slice before and after the write yields its
/// changes.
///
/// Queries that differ only in the literals that columns must equal share a plan. Those literals
/// are the *routing values*. They are the first components of every key of a partition that has
/// rows, and `?1`, `?2`, ... in its SQL, so one lookup for a written row finds the affected
/// queries.
///
/// To compute the changes between two snapshots:
/// 1. For every written row, run the [#tableProbes] of its table in both snapshots and collect the
/// keys they return.
/// 2. Process the [#partitions] in order. For every collected key, run the partition's onward
///    probes in both snapshots. They map only to later partitions.
/// 3. In partitions that have rows, drop the keys whose routing values have no subscribers.
/// 4. Only the rows of the remaining keys can differ between the snapshots.
///
/// Plans are values: queries with equal plans have the same template.
public sealed interface Plan {
  /// Returns the probes of each table, by its name in the schema, with one probe per use of the
  /// table. A probe takes the primary key values in key order. Rows of other tables do not affect
  /// the result.
  SortedMap<String, List<Probe>> tableProbes();

  List<ResultPartition> partitions();

  /// Returns the query for the full result, in the requested order. Its parameters are the routing
  /// values.
  RowQuery all();

  /// Returns the number of routing values.
  int routingValueCount();

  /// A plan for incremental evaluation, in which each slice is evaluated on its own.
  ///
  /// A row may belong to several slices, and is then returned for each of them. Its identity is
  /// unique in the full result.
  record Keyed(
      SortedMap<String, List<Probe>> tableProbes,
      List<ResultPartition> partitions,
      RowQuery all,
      int routingValueCount)
      implements Plan {}

  /// A plan for full re-evaluation. The only partition with rows is the entire result, and its key
  /// consists of the routing values.
  ///
  /// The query must be run again and compared with its previous result. An identity may occur more
  /// than once; such rows are distinguished by their cells.
  ///
  /// @param reason explains to users why the result cannot be partitioned
  record Full(
      SortedMap<String, List<Probe>> tableProbes,
      List<ResultPartition> partitions,
      RowQuery all,
      int routingValueCount,
      String reason)
      implements Plan {}
}
