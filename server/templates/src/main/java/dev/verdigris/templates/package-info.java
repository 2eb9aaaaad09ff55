/// Files that are made of a template and the rows of a node, and the commands that take them over.
///
/// - Not here: the language (`verdigris.script`); reading options and configuration (`cli`,
///   `agent`).
/// - Imports: client, script. Imported by: agent, cli.
/// - Thread: one for each template, which waits for the node, the disk and the command; a virtual
///   one for each live query.
/// - Start at: `LiveTemplate.step`, then `Renderer.render`.
/// - Sources: `docs/templates.md`; rename(2) and fsync(2) for what a crash leaves behind.
@NullMarked
package dev.verdigris.templates;

import org.jspecify.annotations.NullMarked;
