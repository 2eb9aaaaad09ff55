package dev.verdigris.postgres.session;

import dev.verdigris.access.Identities;
import dev.verdigris.component.sockets.FreezeDetector;
import dev.verdigris.node.runtime.Positions;
import dev.verdigris.postgres.catalog.Catalogs;
import dev.verdigris.postgres.transaction.RowLocks;
import dev.verdigris.postgres.transaction.SessionListener;
import dev.verdigris.store.ClientSql;
import java.nio.file.Path;
import java.time.Instant;

/// The services that all sessions of a node share.
///
/// @param spillDirectory where `COPY` data that does not fit in memory is buffered
/// @param started when the server started
public record Services(
    ClientSql store,
    Positions positions,
    Identities identities,
    SessionListener listener,
    Catalogs catalogs,
    AdvisoryLocks locks,
    RowLocks rowLocks,
    FreezeDetector pauses,
    Path spillDirectory,
    Instant started) {}
