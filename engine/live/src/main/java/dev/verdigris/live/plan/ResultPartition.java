package dev.verdigris.live.plan;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A way to divide a result, or its input rows, into slices by key.
///
/// @param keyColumns the number of values in a key; zero if there is only one slice
/// @param onward the probes that map a key to later partitions
/// @param rows the query for the slice whose key is bound as `?1`, `?2`, ...; null if this
///     partition is only an intermediate step
public record ResultPartition(int keyColumns, List<Probe> onward, @Nullable RowQuery rows) {}
