package dev.verdigris.postgres.startup;

import dev.verdigris.postgres.sql.command.Dialect;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The address and settings of one PostgreSQL listener.
///
/// @param bindAddr the address to listen on; port 0 selects a free port
/// @param isReadOnly whether writes are rejected regardless of the client's role
/// @param usesTrustAuth whether clients are accepted without authentication
/// @param acceptsDatabase tests whether a client may connect with the given database name
/// @param tls null if TLS is disabled
/// @param connectionsMax the maximum number of concurrent authenticated sessions
/// @param idleTransactionMax how long a client may stay idle in an open transaction
/// @param messageBytesMax the maximum size of a client message
/// @param dialect returns the dialect in which a new session starts
public record ListenerConfig(
    InetSocketAddress bindAddr,
    boolean isReadOnly,
    boolean usesTrustAuth,
    Predicate<String> acceptsDatabase,
    @Nullable ServerTls tls,
    int connectionsMax,
    Duration idleTransactionMax,
    int messageBytesMax,
    Supplier<Dialect> dialect) {}
