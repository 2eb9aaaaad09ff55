package dev.verdigris.bench.engine;

import org.jspecify.annotations.Nullable;

/// What one run of each variant measured, one right after the other.
///
/// @param plain null if the work has no such variant
record Round(@Nullable Long plain, long ours) {}
