/// Renders files from templates and a node's rows, and runs a command after each change. The
/// template language is in `dev.verdigris.script`. Start with `LiveTemplate.step`, then
/// `Renderer.render`.
///
/// Each template has one thread, which blocks on the node, the disk and the command. Each live
/// query has a virtual thread. See `docs/guides/templates.md`, and rename(2) and fsync(2) for the
/// crash guarantees.
@NullMarked
package dev.verdigris.templates;

import org.jspecify.annotations.NullMarked;
