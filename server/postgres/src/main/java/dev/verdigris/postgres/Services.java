package dev.verdigris.postgres;

import dev.verdigris.access.Identities;
import dev.verdigris.postgres.catalog.Catalogs;
import dev.verdigris.store.ClientSql;
import java.nio.file.Path;
import java.time.Instant;

/// What all sessions of a node share.
///
/// @param spillFolder for what clients send and the memory has no room for
/// @param started when the server was
record Services(
    ClientSql store,
    Identities identities,
    SessionListener listener,
    Catalogs catalogs,
    AdvisoryLocks locks,
    Path spillFolder,
    Instant started) {}
