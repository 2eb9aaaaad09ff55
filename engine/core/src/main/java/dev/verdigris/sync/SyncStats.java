package dev.verdigris.sync;

/// Sync statistics since the node started.
///
/// @param rounds sync rounds started
/// @param clientSessions outgoing sessions opened
/// @param changesetsReceived changesets received in outgoing sessions
/// @param served incoming sessions accepted
/// @param rejected incoming sessions rejected
/// @param malformed sessions closed because the peer violated the protocol
/// @param clientOpen outgoing sessions currently open
/// @param serverOpen incoming sessions currently open
public record SyncStats(
    long rounds,
    long clientSessions,
    long changesetsReceived,
    long served,
    long rejected,
    long malformed,
    int clientOpen,
    int serverOpen) {}
