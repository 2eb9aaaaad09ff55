/// The template language: text with tags that contain a subset of Rhai. Scripts have no access to
/// files, processes, clocks or randomness. The package `dev.verdigris.templates` supplies the rows
/// and writes the output. Start with `Script.parse`, then `Interpreter`.
///
/// A `Script` can be shared between threads, and each run is confined to one thread. Rhai's
/// documentation defines the semantics, and `docs/reference/templates.md` lists the differences.
@NullMarked
package dev.verdigris.script;

import org.jspecify.annotations.NullMarked;
