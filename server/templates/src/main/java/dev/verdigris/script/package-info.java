/// The language of templates: text with tags, whose code is a subset of Rhai.
///
/// - Not here: where rows come from and where the text goes (`verdigris.templates`); files,
///   processes, clocks and chance, which no script can reach.
/// - Imports: nothing of ours. Imported by: templates.
/// - Thread: a `Script` may be shared; each run belongs to one thread.
/// - Start at: `Script.parse`, then `Interpreter`.
/// - Sources: the Rhai book for what an expression means; `docs/templates.md` for what differs.
@NullMarked
package dev.verdigris.script;

import org.jspecify.annotations.NullMarked;
