package dev.verdigris.live.plan;

import java.util.List;
import java.util.SortedMap;

/// How changes in the results of one shape of query are found.
///
/// A result falls into *parts*, each with a key: the rows that come from one row of a table, say,
/// or one group. Rows that were touched lead, through [Probe]s, to the keys of the parts they can
/// have changed; what a part holds before and after tells what has changed in it.
///
/// Queries that differ only in the literal a column must equal share a plan: those literals are the
/// *routes*. Every key of a part that has rows begins with them, and they are `?1`, `?2`, ... of
/// its SQL, so that one look at a touched row finds whom it concerns.
///
/// To find what has changed between two snapshots:
/// 1. For every touched row ask the [#touched] probes of its table, in both snapshots, and collect
///    the keys they return.
/// 2. Take [#parts] in their order. Ask the onward probes of each for every key collected, again in
///    both snapshots; they lead to later parts only.
/// 3. Of parts that have rows, drop the keys whose routes nobody has subscribed to.
/// 4. The rows of the remaining keys, before and after, are all that can differ.
///
/// Plans are values: equal plans are the same shape.
public sealed interface Plan {
  /// By the name of a table in the schema, one probe for each time the query uses it. They take
  /// the values of the primary key, in its order. Rows of other tables do not matter.
  SortedMap<String, List<Probe>> touched();

  List<ResultPartition> parts();

  /// The whole result, in the order that was asked for; its parameters are the routes.
  Rows all();

  /// How many routes there are.
  int routes();

  /// Each part is looked at by itself.
  ///
  /// A row may belong to several parts, and then it is returned for each of them. Its identity
  /// occurs once in the whole result.
  record Keyed(
      SortedMap<String, List<Probe>> touched, List<ResultPartition> parts, Rows all, int routes)
      implements Plan {}

  /// Whatever matters changes the result as a whole: the only part with rows is all of it, and
  /// has no key but the routes.
  ///
  /// The result must be run again and compared with what it was. An identity may occur more than
  /// once in it; rows of the same identity are then told apart by their cells.
  ///
  /// @param reason why it cannot be taken in parts, to be shown to people
  record Whole(
      SortedMap<String, List<Probe>> touched,
      List<ResultPartition> parts,
      Rows all,
      int routes,
      String reason)
      implements Plan {}
}
