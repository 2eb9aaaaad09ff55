/// Imports Corrosion databases and backups: their rows, clocks and version bookkeeping.
///
/// Start with `CorrosionImport.run`, then read `TableImport`. An import runs entirely on one
/// platform thread. See the cr-sqlite and Corrosion documentation and
/// `docs/design/corrosion-import.md`.
@NullMarked
package dev.verdigris.importer;

import org.jspecify.annotations.NullMarked;
