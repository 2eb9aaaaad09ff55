/// Imports Corrosion 1.x databases and backups: their rows, clocks and version bookkeeping.
///
/// Start with `CorrosionImport.run`, then read `TableImport`. An import runs entirely on one
/// platform thread. See the cr-sqlite and Corrosion documentation and
/// `docs/adr/0017-import-corrosion-databases.md`.
@NullMarked
package dev.verdigris.importer;

import org.jspecify.annotations.NullMarked;
