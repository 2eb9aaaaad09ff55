package dev.verdigris.bench.engine;

import org.jspecify.annotations.Nullable;

/// The measurements of both variants, run back to back.
///
/// @param plain null if the benchmark has no plain variant
record Round(@Nullable Long plain, long replicated) {}
