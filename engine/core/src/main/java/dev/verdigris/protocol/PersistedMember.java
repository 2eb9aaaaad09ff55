package dev.verdigris.protocol;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A member as stored in the database, so that a restarted node can find its cluster again.
///
/// @param rttMin the minimum round-trip time to the member; null if none was measured
public record PersistedMember(MemberUpdate update, @Nullable Duration rttMin) {}
