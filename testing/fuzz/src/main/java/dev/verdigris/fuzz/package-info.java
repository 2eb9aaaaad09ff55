/// Fuzz targets for the parsers that Verdigris implements itself. `testing/fuzz/run` runs them with
/// Jazzer, which finds its entry point by name, so no class here depends on it.
///
/// Start at [dev.verdigris.fuzz.Target]. Everything runs on one thread.
@NullMarked
package dev.verdigris.fuzz;

import org.jspecify.annotations.NullMarked;
