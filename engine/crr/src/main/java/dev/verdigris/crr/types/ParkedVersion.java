package dev.verdigris.crr.types;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;

/// A version that was not merged because it does not fit the schema, violates a constraint, or
/// caused another error.
///
/// @param isStored whether the version was stored. If too many are parked already, it remains a gap
///     that sync requests again
public record ParkedVersion(ActorId actor, DbVersion version, String reason, boolean isStored) {}
