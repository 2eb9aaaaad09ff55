package dev.verdigris.postgres;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One address at which clients may connect, and the rules there.
///
/// @param bindAddr port 0 takes a free one
/// @param isReadOnly whether nobody may write here, whatever their role
/// @param trusts whether nobody has to prove who they are
/// @param serves whether a client may ask for a database of this name
/// @param tls null if there is none
/// @param connectionsMax clients at once, also those that are still logging in
/// @param idleTransactionMax for how long a client may leave a transaction open without using it
/// @param messageBytesMax the greatest message that a client may send
public record ListenerConfig(
    InetSocketAddress bindAddr,
    boolean isReadOnly,
    boolean trusts,
    Predicate<String> serves,
    @Nullable ServerTls tls,
    int connectionsMax,
    Duration idleTransactionMax,
    int messageBytesMax) {}
