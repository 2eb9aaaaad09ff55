package dev.verdigris.store;

import dev.verdigris.crr.types.LocalNames;
import dev.verdigris.verify.Difference;
import dev.verdigris.verify.TableRef;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import java.util.List;
import java.util.SortedMap;

/// What the comparison of replicas needs from the store. The methods may be called from any thread,
/// and block until done.
public interface ContentVerification {
  /// Performs a request other than [VerifyRequest.Recheck]. Reads use a connection of their own, so
  /// they delay neither clients nor sync.
  ///
  /// @throws dev.verdigris.sqlite.SqliteException if the database cannot be read
  /// @throws StoreException if the store is closed
  VerifyResponse verify(VerifyRequest request);

  /// Returns the local names of the replicated tables that the schema has.
  SortedMap<TableRef, LocalNames> localNames();

  /// Replaces the stored list of local rows that are, or may be, wrong.
  void saveDivergence(List<Difference> open);

  List<Difference> loadDivergence();
}
