/// Compares this build with the previous release, on the calling thread. Start with [ReleaseBench].
@NullMarked
package dev.verdigris.bench.release;

import org.jspecify.annotations.NullMarked;
