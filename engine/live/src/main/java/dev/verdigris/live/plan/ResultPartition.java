package dev.verdigris.live.plan;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A way to cut a result, or what it is made of, into pieces that have a key.
///
/// @param keyColumns how many values a key has; zero if there is only one piece
/// @param onward what a key leads to further on
/// @param rows the rows of the piece with a given key, which is bound as `?1`, `?2`, ...; null if
///     this is only a step on the way
public record ResultPartition(int keyColumns, List<Probe> onward, @Nullable Rows rows) {}
