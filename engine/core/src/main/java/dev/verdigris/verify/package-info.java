/// Compares the contents of replicas by range digests, and decides how to repair the rows that
/// differ. Start with [Verification], then read [RowResolver] and [RowJudge]. The store answers the
/// [VerifyRequest]s.
///
/// The classes are deterministic and perform no I/O of their own: every request and every wait goes
/// through [ReplicaAccess], which the node and the simulator implement. An object is confined to the
/// thread that runs it. See `docs/design/forks.md#verification`.
@NullMarked
package dev.verdigris.verify;

import org.jspecify.annotations.NullMarked;
